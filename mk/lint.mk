# The checks that read the source and run none of it.

.PHONY: check-format check-modules check-vet check-vet-wasm check-systems check-benchmarks check-tools lint-go lint-python lint-shell

check-format:
	@bad=$$(find . -name '*.go' ! -path './$(BIN)/*' -exec "$$($(GO) env GOROOT)/bin/gofmt" -l {} +); \
	if [ -n "$$bad" ]; then echo "make fmt would change:"; echo "$$bad"; exit 1; fi

check-modules:
	$(GO) mod tidy -diff
	$(GO) mod verify

# With -trimpath, Go's cache sends vet and the linter to the C code of the folder that compiled it first, which
# may be gone. A flag without effect gives each folder its own copy of the two packages with C code.
HERE := $(foreach package,adapters/sqlite_cgo cmd/internal/wiring,-gcflags=./$(package)=-I=$$(pwd | cksum | tr -d ' '))

# Most packages are compiled here first.
check-vet: export GOGC = 400
check-vet: skip-log
	@echo "go vet ./... (the first run compiles everything, which takes minutes)"
	@CGO_ENABLED=$(CGO) $(RECORD_RUN) $(GO) vet $(HERE) ./...

# This looks only at what differs without cgo; all else is in the cache. With the tag
# tundish_wasm, the programs have the same files as without cgo.
check-vet-wasm:
	CGO_ENABLED=0 $(GO) vet ./...

# Nothing runs these builds, so they are not optimized. Each system compiles everything again,
# so FreeBSD stands for 32 bits too.
VET_FOR = CGO_ENABLED=0 GOOS=$(1) GOARCH=$(2) $(GO) vet -tags=$(or $(TAGS_$(1)),$(TAGS_other)) -gcflags='all=-N -l -dwarf=false' ./...

check-systems: export GOGC = 400
check-systems: ## check the types for Windows, macOS, and FreeBSD with 32 bits
	$(call VET_FOR,windows,amd64)
	$(call VET_FOR,darwin,arm64)
	$(call VET_FOR,freebsd,386)

# Their own modules keep the peers' dependencies out of ours, and so out of ./... as well.
BENCHMARK_MODULES = $(dir $(wildcard bench/*/go.mod))

check-benchmarks: ## vet the benchmarks that are modules of their own
	for module in $(BENCHMARK_MODULES); do $(GO) vet -C $$module ./... || exit 1; done

# A tool's path has its version, so that a new version is installed when the line changes.
GOLANGCI := $(BIN)/tools/v2.15.0/golangci-lint

$(GOLANGCI):
	CGO_ENABLED=0 GOGC=400 GOBIN="$(abspath $(@D))" $(GO) install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@$(notdir $(@D))

ACTIONLINT := $(BIN)/tools/actionlint-1.7.12/bin/actionlint
SHELLCHECK := $(BIN)/tools/shellcheck-0.11.0/bin/shellcheck

# Each of these comes from the package and version that its folder names.
$(ACTIONLINT) $(SHELLCHECK) $(OLDEST_PYTHON) $(NEWEST_PYTHON):
	micromamba create --yes --quiet --always-copy -p "$(abspath $(@D)/..)" -c conda-forge $(subst -,=,$(notdir $(@D:/bin=)))

check-tools: $(GOLANGCI) $(ACTIONLINT) $(SHELLCHECK) $(VENV)/installed

# The second run is for the packages that have other files without cgo.
LIST_FILES = $(GO) list -e -f '{{.ImportPath}} {{.GoFiles}} {{.CgoFiles}} {{.TestGoFiles}} {{.XTestGoFiles}}' ./...

lint-go: $(GOLANGCI)
	GOFLAGS="$$GOFLAGS $(HERE)" $(GOLANGCI) run ./...
	CGO_ENABLED=0 $(GOLANGCI) run $$(CGO_ENABLED=0 $(LIST_FILES) | grep -vxF "$$(CGO_ENABLED=1 $(LIST_FILES))" | sed "s| .*||; s|^$$($(GO) list -m)|.|")

lint-python: $(VENV)/installed
	$(VENV)/bin/ruff check --no-cache --config python/pyproject.toml --extend-exclude $(BIN) .
	$(VENV)/bin/mypy --cache-dir=/dev/null --config-file python/pyproject.toml python/tundish python/tests

lint-shell: $(ACTIONLINT) $(SHELLCHECK)
	$(ACTIONLINT) -shellcheck $(SHELLCHECK) .github/workflows/*.yml
	find . -name '*.sh' ! -path './$(BIN)/*' -exec $(SHELLCHECK) --severity=warning .ci/run dist/tundish-go {} +
