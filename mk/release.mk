# What a release consists of. CONTRIBUTING.md has the steps.

.PHONY: dist-tools dist dist-test man completions

# The version has one place. VERSION=... only makes sure that it is the expected one.
SOURCE_VERSION = $(shell sed -n 's/^const version = "\(.*\)"/\1/p' cmd/internal/wiring/program.go)
VERSION       ?= $(SOURCE_VERSION)
PLATFORMS     ?= linux-amd64 linux-arm64 darwin-amd64 darwin-arm64 windows-amd64

dist-tools: ## fetch once what make dist needs
	$(GO) mod download
	CGO_ENABLED=0 $(GO) build -C tools -o $(abspath $(BIN))/tools/nfpm github.com/goreleaser/nfpm/v2/cmd/nfpm
	python3 -m venv $(BIN)/tools/python
	$(BIN)/tools/python/bin/pip install --quiet --disable-pip-version-check hatchling==1.33.0

dist: build ## write the packages of a release to bin/dist, offline
	@[ "$(VERSION)" = "$(SOURCE_VERSION)" ] || \
		{ echo "cmd/internal/wiring/program.go has version $(SOURCE_VERSION), not $(VERSION); change it there"; exit 1; }
	@VERSION=$(VERSION) PLATFORMS='$(PLATFORMS)' MAKE='$(MAKE)' sh dist/build.sh

dist-test: ## install each package of bin/dist from its file, and use it
	sh dist/test.sh

man: build ## write the manual pages to bin/man
	@mkdir -p $(BIN)/man
	$(BIN)/tundish gen-man $(BIN)/man

completions: build ## write the shell completions to bin/completions
	@mkdir -p $(BIN)/completions
	@for shell in bash zsh fish; do \
		$(BIN)/tundish gen-completions $$shell >$(BIN)/completions/tundish.$$shell || exit 1; \
		echo "$(BIN)/completions/tundish.$$shell"; \
	done
