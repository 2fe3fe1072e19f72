.DEFAULT_GOAL := help
SHELL         := /bin/sh

GO       ?= go
BIN      := bin
FUZZTIME ?= 30s

# Where a C compiler works, the first build uses it; everywhere else, and with
# CGO_ENABLED=0, SQLite comes as translated Go code ("wasm").
HAVE_CC = $(eval HAVE_CC := $$(shell $(FIND_CC)))$(HAVE_CC)
FIND_CC = [ "$$$$($(GO) env CGO_ENABLED)" = 1 ] && \
	printf '\043include <stdlib.h>\nint main(void) { return 0; }\n' | \
	$$$$($(GO) env CC) -x c -o /dev/null - >/dev/null 2>&1 && echo yes
STATIC_CC = $(shell printf 'int main(void) { return 0; }\n' | \
	$$($(GO) env CC) -static -x c -o /dev/null - >/dev/null 2>&1 && echo " -linkmode external -extldflags -static")

# Every go command has the same flags, also those that tests start. So each package is
# compiled once, with and without cgo: SQLite alone takes a minute. netgo, osusergo and
# a static link each save start-up time. Without symbols for debuggers, compiling and linking
# are faster. The repository's state is left out, so that a build is the same in every clone.
# On macOS, only the system's library knows the users, and the hosts of a VPN.
SYSTEM         := $(or $(GOOS),$(shell $(GO) env GOOS))
TAGS_darwin    := sqlite_omit_load_extension
TAGS_other     := netgo,osusergo,sqlite_omit_load_extension
TAGS           := $(or $(TAGS_$(SYSTEM)),$(TAGS_other))
export GOFLAGS := -gcflags=all=-dwarf=false $(GOFLAGS) -trimpath -buildvcs=false -ldflags=-s -tags=$(TAGS)

BUILD_CGO  = CGO_ENABLED=1 $(GO) build -modfile $(PATCHED) -ldflags '-s $(STAMP)$(STATIC_CC)'
BUILD_WASM = CGO_ENABLED=0 $(GO) build -modfile $(PATCHED) -ldflags '-s $(STAMP)'

# tundish version prints the commit, which is the same in every clone. With changed files, or
# without git, it prints the program's checksum.
COMMIT = $(shell [ -e .git ] && git diff --quiet HEAD 2>/dev/null && git rev-parse HEAD | cut -c 1-12)
STAMP  = -X github.com/tundish-go/tundish/internal/cli/admincmd.commit=$(COMMIT) $(STAMP_TIME)

# By the time of its commit, a program knows whether it is newer than the poller that runs.
STAMP_TIME = -X github.com/tundish-go/tundish/internal/session/singleton.committed=$(shell [ -e .git ] && git log -1 --no-show-signature --format=%ct 2>/dev/null)

# Uses copies of gojq and goldmark with the patches in patches/ (decision 14).
PATCHED := $(BIN)/patched/go.mod

# What a short process never fills: SQLite's memory for pages and small objects
# that is set aside at every open, and its counts of memory (decision 0014).
export CGO_CFLAGS ?= -O2 -DSQLITE_DEFAULT_PCACHE_INITSZ=0 -DSQLITE_DEFAULT_LOOKASIDE=512,16 -DSQLITE_DEFAULT_MEMSTATUS=0

# TIMEOUT is how long the tests of one package may take.
TIMEOUT ?= 10m
TEST     = $(GO) test -vet=off -shuffle=on -timeout $(TIMEOUT)

.PHONY: help
help: ## print this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-12s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

# ---- build

# The old programs are removed first: macOS kills a signed one that was overwritten in place.
.PHONY: build
build: ## build bin/tundish and bin/tundish-net: cgo where a C compiler is, else wasm
	@kind=$(if $(HAVE_CC),cgo,wasm) && $(MAKE) --no-print-directory build-$$kind && \
		rm -f $(BIN)/tundish $(BIN)/tundish-net && cp $(BIN)/tundish-$$kind $(BIN)/tundish && \
		cp $(BIN)/tundish-$$kind-net $(BIN)/tundish-net && echo "$(BIN)/tundish is the $$kind build"

PREFIX ?= $(HOME)/.local

.PHONY: install
install: build ## build, and copy the programs to PREFIX/bin (~/.local/bin), and the completions to PREFIX/share
	install -d "$(PREFIX)/bin"
	install $(BIN)/tundish-net $(BIN)/tundish "$(PREFIX)/bin"
	@sh dist/completions.sh "$(PREFIX)"
	@case ":$$PATH:" in *":$(PREFIX)/bin:"*) ;; *) echo "Add $(PREFIX)/bin to the PATH in your shell's profile." ;; esac

.PHONY: build-cgo
build-cgo: $(PATCHED) ## build bin/tundish-cgo and bin/tundish-cgo-net, SQLite in C
	$(BUILD_CGO) -o $(BIN)/tundish-cgo ./cmd/tundish
	$(BUILD_CGO) -o $(BIN)/tundish-cgo-net ./cmd/tundish-net

.PHONY: build-wasm
build-wasm: $(PATCHED) ## build bin/tundish-wasm and bin/tundish-wasm-net, with Go alone
	$(BUILD_WASM) -o $(BIN)/tundish-wasm ./cmd/tundish
	$(BUILD_WASM) -o $(BIN)/tundish-wasm-net ./cmd/tundish-net

.PHONY: man
man: build ## write the manual pages to bin/man
	@mkdir -p $(BIN)/man
	$(BIN)/tundish gen-man $(BIN)/man

.PHONY: docs
docs: build ## write docs/reference.md from the commands' help
	$(BIN)/tundish gen-reference docs/reference.md

.PHONY: completions
completions: build ## write the shell completions to bin/completions
	@mkdir -p $(BIN)/completions
	@for shell in bash zsh fish; do \
		$(BIN)/tundish gen-completions $$shell >$(BIN)/completions/tundish.$$shell || exit 1; \
		echo "$(BIN)/completions/tundish.$$shell"; \
	done

$(PATCHED): go.mod go.sum $(wildcard patches/*)
	$(GO) run ./patches $(@D)

# ---- release

# The version has one place. VERSION=... only makes sure that it is the expected one.
SOURCE_VERSION = $(shell sed -n 's/^const version = "\(.*\)"/\1/p' internal/wiring/program.go)
VERSION       ?= $(SOURCE_VERSION)
PLATFORMS     ?= linux-amd64 linux-arm64 darwin-amd64 darwin-arm64 windows-amd64

.PHONY: dist-tools
dist-tools: ## fetch once what make dist needs
	$(GO) mod download
	CGO_ENABLED=0 $(GO) build -C tools -o $(abspath $(BIN))/tools/nfpm github.com/goreleaser/nfpm/v2/cmd/nfpm
	python3 -m venv $(BIN)/tools/python
	$(BIN)/tools/python/bin/pip install --quiet --disable-pip-version-check hatchling==1.33.0

.PHONY: dist
dist: build ## write the packages of a release to bin/dist, offline
	@[ "$(VERSION)" = "$(SOURCE_VERSION)" ] || \
		{ echo "internal/wiring/program.go has version $(SOURCE_VERSION), not $(VERSION); change it there"; exit 1; }
	@VERSION=$(VERSION) PLATFORMS='$(PLATFORMS)' MAKE='$(MAKE)' sh dist/build.sh

.PHONY: dist-test
dist-test: ## install each package of bin/dist from its file, and use it
	sh dist/test.sh

# ---- try

.PHONY: demo
demo: build ## show how a failed build wakes an agent, and how two agents talk
	@sh demo/run.sh $(BIN)/tundish

# ---- check

# Tests run through SKIPS, which prints their progress, and notes in SKIPPED what did not run.
SKIPS     := $(BIN)/tools/skips
SKIPPED   := $(BIN)/skipped
NOTE_TEST  = $(SKIPS) record $(SKIPPED) $(TEST) -json
LEFT_OUT   = printf 'make\t%s\t%s\n' >>$(SKIPPED) $@
CGO        = $(if $(HAVE_CC),1,0)

.PHONY: test
test: PARTS := check-tests check-python check-modules
test: check-format check-vet check-parts ## format, modules, vet, and the tests of Go and Python, except the long ones
	@$(SKIPS) list $(SKIPPED) .ci/skips
	@echo "Left to make test-all: the race detector, other systems, repeats for each $(if $(HAVE_CC),build and )store, and the long tests"
	@echo "make test: passed"

.PHONY: test-all
test-all: PARTS := check-all-tests check-python check-modules check-vet-wasm check-systems
test-all: check-format check-vet check-parts ## the same with the long tests, the race detector and the types for other systems
	@$(SKIPS) list $(SKIPPED) .ci/skips
	@echo "make test-all: passed"

# The Go tests take longest. The other parts run beside them, one after the other.
.PHONY: check-parts
check-parts: check-builds skip-log
	@$(MAKE) --no-print-directory -j2 $(PARTS)

.PHONY: quick
quick: export TMPDIR ?= $(MEMORY)
quick: ## test only the pure packages, app, service and the plans of init, in under a minute
	$(TEST) $(patsubst %,./%/...,$(wildcard domain internal/domain app internal/service)) ./internal/setup

.PHONY: test-root
test-root: SKIPPED := $(SKIPPED)-root
test-root: skip-log ## as root: run the tests that the last make test or test-all skipped for lack of root
	@[ "$$(id -u)" = 0 ] || { echo "make test-root needs root"; exit 1; }
	tests=$$($(SKIPS) root $(BIN)/skipped) && $(NOTE_TEST) $$tests
	@$(SKIPS) list $(SKIPPED) .ci/skips

.PHONY: skip-log
skip-log:
	@CGO_ENABLED=0 GOGC=400 $(GO) build -o $(SKIPS) ./internal/test/skips
	@: >$(SKIPPED)

.PHONY: test-slow
test-slow: ## make test-all with many more rounds, and the slow scripts
	TUNDISH_SLOW=1 TUNDISH_LONG=1 $(MAKE) --no-print-directory TIMEOUT=3h MEMORY= test-all

.PHONY: check-format
check-format:
	@bad=$$(find . -name '*.go' ! -path './$(BIN)/*' -exec "$$($(GO) env GOROOT)/bin/gofmt" -l {} +); \
	if [ -n "$$bad" ]; then echo "make fmt would change:"; echo "$$bad"; exit 1; fi

# The tests expect programs that are not stamped with a commit. go list compiles the packages first,
# because the two builds run at the same time, and each would compile what they share.
.PHONY: check-builds
check-builds: $(PATCHED)
	@CGO_ENABLED=$(CGO) GOGC=400 $(GO) list -modfile $(PATCHED) -export ./cmd/... >/dev/null
	@$(MAKE) --no-print-directory -j2 COMMIT= $(if $(HAVE_CC),build-cgo) build-wasm
	@$(MAKE) --no-print-directory COMMIT= build

.PHONY: check-modules
check-modules:
	$(GO) mod tidy -diff
	$(GO) mod verify

# With -trimpath, Go's cache sends vet to the C code of the folder that compiled it first, which may be
# gone. A flag without effect gives each folder its own copy of the two packages with C code.
HERE := $(foreach package,adapters/sqlite_cgo internal/wiring,-gcflags=./$(package)=-I=$$(pwd | cksum | tr -d ' '))

# Most packages are compiled here first. With less garbage collection, that takes a tenth less.
.PHONY: check-vet
check-vet: export GOGC = 400
check-vet: skip-log
	@echo "go vet ./... (the first run compiles everything, which takes minutes)"
	@CGO_ENABLED=$(CGO) $(SKIPS) record $(SKIPPED) $(GO) vet $(HERE) ./...

# This looks only at what differs without cgo; all else is in the cache. With the tag
# tundish_wasm, the programs have the same files as without cgo.
.PHONY: check-vet-wasm
check-vet-wasm:
	CGO_ENABLED=0 $(GO) vet ./...

# Nothing runs these builds, so they are not optimized. Each system compiles everything again,
# so FreeBSD stands for 32 bits too. They yield to the tests that run beside them.
VET_FOR = CGO_ENABLED=0 GOOS=$(1) GOARCH=$(2) nice $(GO) vet -tags=$(or $(TAGS_$(1)),$(TAGS_other)) -gcflags='all=-N -l -dwarf=false' ./...

.PHONY: check-systems
check-systems: export GOGC = 400
check-systems: ## check the types for Windows, macOS, and FreeBSD with 32 bits
	$(call VET_FOR,windows,amd64)
	$(call VET_FOR,darwin,arm64)
	$(call VET_FOR,freebsd,386)

# These packages have no tests that need the tools of Unix.
PORTABLE := ./domain/... ./app/... ./internal/domain/... ./adapters/jq ./adapters/memory/... ./adapters/sqlite_wasm \
	./internal/session/process ./internal/session/singleton
WINE ?= wine

.PHONY: test-windows
test-windows: TIMEOUT := 40m
test-windows: ## test the store and the rules as programs for Windows; on Linux with WINE (wine), version 10
	GOOS=windows CGO_ENABLED=0 $(TEST) -exec '$(WINE)' $(PORTABLE)
	GOOS=windows CGO_ENABLED=0 $(TEST) -exec '$(WINE)' -run '^TestWindows' ./internal/setup/settings ./internal/lib/stdio \
		./internal/lib/home ./internal/cli/admincmd

.PHONY: test-386
test-386: export TMPDIR ?= $(MEMORY)
test-386: ## test the store, the rules and the recorded scripts with 32 bits, on Linux for amd64
	GOARCH=386 CGO_ENABLED=0 $(TEST) $(PORTABLE)
	GOARCH=386 CGO_ENABLED=0 $(TEST) -run '^(TestReference|TestBuildsOf32And64BitsShareADatabase)$$' ./cmd/tundish

# The race detector needs cgo, and compiles everything again. So it runs only the packages
# in which goroutines of ours share memory, and not their long tests with one goroutine.
# The driver without cgo runs the same tests as the one with it. SQLite in C is not checked
# for races, and is compiled quickly there.
RACE := /(adapters/(deliver_.*|internal/(httpsend|sqlstore)|jq|memory|postgres.*|sqlite_cgo)|app.*|internal/(cli|cli/outboxcmd|lib/(awake|loopback|monitor|stdio)|mcpserver|service|session|session/(notifier|process)|test/skips|web|webhooks))$$
LONG := TestEachDriverFaultIsHandled|TestEveryEvaluationEnds|TestHostileExpressionsHaveFixedOutcomes|TestBacklogWithoutStatisticsReadsFewRows

# Tests keep their files in memory, if programs run there and 3 GB are free: a disk takes a
# fifth of the processor's time, and most of the waiting. The long tests use the disk.
MEMORY = $(shell ! grep -q " /dev/shm .*noexec" /proc/mounts 2>/dev/null && \
	df -Pk /dev/shm 2>/dev/null | awk 'NR == 2 && $$4 > 3e6 { print "/dev/shm" }')

# The temporary folder of macOS is behind a link, and too long for the names of sockets.
ifeq ($(shell uname),Darwin)
export TMPDIR := /private/tmp
endif

# The packages with tests. Those that take longest start first.
SLOWEST   := ./cmd/tundish ./internal/test/interop ./adapters/postgres ./internal/web ./internal/test/librarytest ./adapters/sqlite_wasm
WITH_TESTS = $(SLOWEST) $(filter-out $(SLOWEST),$(patsubst $(shell $(GO) list -m)%,.%,$(shell \
	CGO_ENABLED=$(CGO) $(GO) list -e -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' ./...)))

# Many tests wait for processes, servers and leases, so more of them run than there are cores.
# They take the programs from check-builds (internal/test/programs).
JOBS     ?= $(shell echo $$(($$(getconf _NPROCESSORS_ONLN) + 2)))
RUN_TESTS = MAKEFLAGS= CGO_ENABLED=$(CGO) TUNDISH_BUILDS="$(abspath $(BIN))" $(NOTE_TEST) -p $(JOBS) -parallel $(JOBS)
NO_CC     = $(LEFT_OUT) "no C compiler: the cgo driver, the scripts on its build and the race detector did not run"

# make test keeps the test programs, and links only those that have changed.
KEEP_LINKS = sh '$(CURDIR)/internal/test/keeplinks/keep.sh' '$(abspath $(BIN))/tests'

# These two and check-python run through check-parts, which builds what they need.
.PHONY: check-tests check-all-tests
check-tests check-all-tests: export TMPDIR ?= $(MEMORY)
check-tests:
	@[ -n "$(HAVE_CC)" ] || $(NO_CC)
	@GOGC=400 $(RUN_TESTS) -toolexec "$(KEEP_LINKS)" -short $(WITH_TESTS)

check-all-tests:
	@all=$$(printf '%s\n' $(WITH_TESTS)); \
	if [ -n "$(HAVE_CC)" ]; then \
		status=0; \
		$(RUN_TESTS) $$(echo "$$all" | grep -vE '$(RACE)') || status=1; \
		$(RUN_TESTS) -run '$(LONG)' ./adapters/jq ./adapters/postgres ./adapters/sqlite_cgo || status=1; \
		echo "with the race detector:"; \
		CGO_CFLAGS="$$CGO_CFLAGS -O0" $(RUN_TESTS) -race -skip '$(LONG)' $$(echo "$$all" | grep -E '$(RACE)') && exit $$status; \
	else \
		$(NO_CC); \
		$(RUN_TESTS) $$all; \
	fi

VENV   := $(BIN)/python
PYTHON ?= python3
PIP    := $(VENV)/bin/python -m pip install --quiet --disable-pip-version-check

$(VENV)/installed: tools/requirements.txt
	$(PYTHON) -m venv --clear $(VENV)
	$(PIP) -r $<
	@touch $@

# The tests import the package as pip installs it.
PYTEST = TUNDISH_CLIENT_ONLY=1 $(PIP) --no-index --no-build-isolation --force-reinstall ./python && \
	TUNDISH_PROGRAM="$(abspath $(BIN))/tundish" $(SKIPS) record $(SKIPPED) \
	$(VENV)/bin/python -B -X dev -m pytest -q -rfEs -p no:cacheprovider python/tests

.PHONY: check-python
check-python:
	@if ! $(PYTHON) -c 'import ensurepip, sys; sys.exit(sys.version_info < (3, 10))' 2>/dev/null; then \
		$(LEFT_OUT) "no Python 3.10 or newer with venv: pytest did not run"; \
	elif ! $(MAKE) --no-print-directory $(VENV)/installed; then \
		$(LEFT_OUT) "pip could not install tools/requirements.txt: pytest did not run"; \
	else \
		$(PYTEST); \
	fi

.PHONY: python
python: build skip-log ## test only the Python package, in a fresh environment of PYTHON (python3)
	@$(MAKE) --no-print-directory --always-make $(VENV)/installed
	$(PYTEST)

# A tool's path has its version, so that a new version is installed when the line changes.
GOLANGCI := $(BIN)/tools/v2.15.0/golangci-lint
APIDIFF  := $(BIN)/tools/v0.0.0-20261211212107-2c960c75c82f/apidiff

$(GOLANGCI): FROM := github.com/golangci/golangci-lint/v2
$(APIDIFF):  FROM := golang.org/x/exp
$(GOLANGCI) $(APIDIFF):
	CGO_ENABLED=0 GOGC=400 GOBIN="$(abspath $(@D))" $(GO) install $(FROM)/cmd/$(@F)@$(notdir $(@D))

.PHONY: check-tools
check-tools: $(GOLANGCI) $(APIDIFF) $(VENV)/installed

.PHONY: lint
lint: lint-go lint-python lint-api ## golangci-lint, ruff, mypy and apidiff, which it installs into bin

# The second run is for the packages that have other files without cgo.
LIST_FILES = $(GO) list -e -f '{{.ImportPath}} {{.GoFiles}} {{.CgoFiles}} {{.TestGoFiles}} {{.XTestGoFiles}}' ./...

.PHONY: lint-go
lint-go: $(GOLANGCI)
	$(GOLANGCI) run ./...
	CGO_ENABLED=0 $(GOLANGCI) run $$(CGO_ENABLED=0 $(LIST_FILES) | grep -vxF "$$(CGO_ENABLED=1 $(LIST_FILES))" | sed "s| .*||; s|^$$($(GO) list -m)|.|")

.PHONY: lint-python
lint-python: $(VENV)/installed
	$(VENV)/bin/ruff check --no-cache --config python/pyproject.toml --extend-exclude $(BIN) .
	$(VENV)/bin/mypy --cache-dir=/dev/null --config-file python/pyproject.toml python/tundish python/tests

# apidiff exits with 0 whatever it finds. A .txt beside a release's .zip lists its accepted breaks.
.PHONY: lint-api
lint-api: $(APIDIFF)
	@for release in api/*.zip; do \
		broken=$$(CGO_ENABLED=1 $(APIDIFF) -m -incompatible $$release $$($(GO) list -m) 2>$(BIN)/apidiff.log) || { cat $(BIN)/apidiff.log; exit 1; }; \
		accepted=$${release%.zip}.txt; \
		[ ! -f $$accepted ] || broken=$$(echo "$$broken" | grep -vxFf $$accepted); \
		if [ -n "$$broken" ]; then echo "these changes break the Go API in $$release:"; echo "$$broken"; exit 1; fi; \
	done
	@echo "the released Go API is intact"

.PHONY: api
api: lint-api ## for a release: record today's Go API as one that must not break
	CGO_ENABLED=1 $(APIDIFF) -m -w api/go-$(SOURCE_VERSION).zip $$($(GO) list -m)
	zip -qd api/go-$(SOURCE_VERSION).zip '*/internal/*' '*/cmd/*' '*/bench*' '*/demo*' '*/docs/*' '*/patches*'

.PHONY: fmt
fmt: ## format all Go files
	$(GO) fmt ./...

.PHONY: fuzz
fuzz: ## run each fuzz target for FUZZTIME (30s)
	@for pkg in $$($(GO) list ./...); do \
		for target in $$($(GO) test -list '^Fuzz' $$pkg | grep '^Fuzz'); do \
			echo "$$pkg $$target"; \
			$(GO) test -run '^$$' -fuzz "^$$target\$$" -fuzztime $(FUZZTIME) $$pkg || exit 1; \
		done; \
	done

.PHONY: mutate
mutate: ## change conditions in domain/ one by one: a test must fail for at least 90 % of them
	$(GO) run github.com/go-gremlins/gremlins/cmd/gremlins@v0.6.0 unleash --threshold-efficacy 90 ./domain

# MONKEYTIME is how long each build runs. What a failed round prints repeats it, with
# ONLY, SEED and STEPS.
MONKEYTIME ?= 20m

.PHONY: monkey
monkey: ## use one database in every way at random, with kills and full disks, for MONKEYTIME (20m) on both builds
	TUNDISH_MONKEY=$(MONKEYTIME) TUNDISH_MONKEY_SEED=$(SEED) TUNDISH_MONKEY_STEPS='$(STEPS)' \
		$(TEST) -count=1 -timeout 24h -v -run 'TestMonkey$$/$(ONLY)' ./internal/test/interop

.PHONY: faults
faults: ## inflict each fault on the background processes, and twenty random mixes from SEED; ONLY selects by name
	TUNDISH_LONG=1 TUNDISH_HEAL_SEED=$(SEED) $(TEST) -count=1 -timeout 1h -v -run 'TestAFailedBuildGetsThroughRandomFaults/$(ONLY)' ./cmd/tundish

PEERS ?= $(BIN)/peers

.PHONY: peers
peers: $(PEERS)/node_modules/opencode-ai $(PEERS)/opencode2/node_modules ## deliver to real servers of opencode 1 and 2, which npm installs into bin/peers
	TUNDISH_PEERS="$(abspath $(PEERS))" $(TEST) -count=1 -timeout 20m -v ./internal/test/opencodetest

$(PEERS)/node_modules/opencode-ai:
	npm install --prefix $(PEERS) --no-fund --no-audit --ignore-scripts $(HOST_opencode) $(HOST_opencode-plugin)

$(PEERS)/opencode2/node_modules:
	npm install --prefix $(PEERS)/opencode2 --no-fund --no-audit --ignore-scripts @opencode/cli@2.2.5

.PHONY: axe
axe: $(PEERS)/node_modules/axe-core ## check the web page's accessibility, with rules that npm installs into bin/peers
	AXE="$(abspath $(PEERS))/node_modules/axe-core/axe.min.js" $(TEST) -count=1 -run TestPagesFitAPhoneAndAreAccessible ./internal/web

$(PEERS)/node_modules/axe-core:
	npm install --prefix $(PEERS) --no-fund --no-audit --ignore-scripts axe-core@4.14.1

# The test server records what the poller's tests and gh exchange with it. The second run checks that.
GH      ?= gh
OPENAPI := $(PEERS)/node_modules/@octokit/openapi

.PHONY: github
github: export TUNDISH_GITHUB_RECORD = $(abspath $(BIN))/github
github: $(OPENAPI) ## check the test server for GitHub and the poller against GitHub's OpenAPI description, and compare them with GH (gh)
	@command -v "$(GH)" >/dev/null || { echo "$(GH) was not found; install GitHub's gh, or set GH to its path"; exit 1; }
	rm -rf $(BIN)/github && mkdir -p $(BIN)/github
	TUNDISH_GH="$(GH)" $(TEST) -count=1 -skip TestGhPrChecks ./internal/test/githubtest ./internal/test/forgetest ./internal/builds/...
	TUNDISH_GH="$(GH)" $(TEST) -count=1 -v -run TestGhPrChecks ./internal/builds/poller
	TUNDISH_GITHUB_OPENAPI="$(abspath $(OPENAPI))/generated/api.github.com.json" $(TEST) -count=1 -v -run TestOpenAPI ./internal/test/githubtest

$(OPENAPI):
	npm install --prefix $(PEERS) --no-fund --no-audit --ignore-scripts @octokit/openapi@24.0.0

.PHONY: gitlab
gitlab: ## check the test server for GitLab and the poller against glab, and the OpenAPI description in the file GITLAB_OPENAPI
	@[ -f "$(GITLAB_OPENAPI)" ] || { echo "set GITLAB_OPENAPI to doc/api/openapi/openapi_v2.yaml of GitLab's source"; exit 1; }
	@command -v glab >/dev/null || { echo "glab was not found; install GitLab's glab"; exit 1; }
	TUNDISH_GLAB=1 TUNDISH_GITLAB_OPENAPI="$(abspath $(GITLAB_OPENAPI))" $(TEST) -count=1 -v ./internal/builds/gitlab

# Real hosts of agents. HOSTS may name a folder that holds them already, ONLY a test such
# as TestPage or a part of the table such as codex or claude-code/Stop. With RECORD=1,
# what the hooks are told becomes the fixtures of their tests.
HOSTS ?= $(BIN)/hosts
ONLY  ?= .

HOST_TESTS = $(if $(filter . Test%,$(ONLY)),,TestHosts/)$(ONLY)

HOST_claude-code     := @anthropic-ai/claude-code@2.1.358
HOST_claude-sdk      := @anthropic-ai/claude-agent-sdk@0.3.358
HOST_codex           := @openai/codex@0.177.3
HOST_gemini          := @google/gemini-cli@0.72.0
HOST_copilot         := @github/copilot@1.0.102
HOST_opencode        := opencode-ai@1.19.5
HOST_opencode-plugin := @opencode-ai/plugin@1.19.3
HOST_pi              := @earendil-works/pi-coding-agent@1.10.0
HOST_pi-node         := nodejs=22
HOST_gaff            := gaffr==0.1.4

.PHONY: hosts
hosts: build $(addprefix $(HOSTS)/,$(addsuffix /node_modules,claude-code claude-sdk codex gemini copilot opencode opencode-plugin pi) pi-node/bin/node gaff/bin/gaff) ## run agents in real hosts, which npm, pip and micromamba install into bin/hosts, and print where mail reached the model
	TUNDISH_HOSTS="$(abspath $(HOSTS))" TUNDISH_HOSTS_RECORD=$(RECORD) TUNDISH_PROGRAM="$(abspath $(BIN))/tundish" \
		$(TEST) -count=1 -timeout 2h -parallel 6 -v -run '$(HOST_TESTS)' ./internal/test/hosttest

$(HOSTS)/%/node_modules:
	npm install --prefix $(HOSTS)/$* --no-fund --no-audit --ignore-scripts $(HOST_$*)

# pi needs a later Node.js than the other hosts.
$(HOSTS)/pi-node/bin/node:
	micromamba create -y -p "$(abspath $(HOSTS))/pi-node" -c conda-forge $(HOST_pi-node)

$(HOSTS)/gaff/bin/gaff:
	python3 -m venv $(HOSTS)/gaff
	$(HOSTS)/gaff/bin/pip install --quiet $(HOST_gaff)

# A real Gitea and its runner. FORGES may name a folder that holds them already. With RECORD=1, its
# answers become those that make test replays.
FORGES ?= $(BIN)/forges

.PHONY: forges
forges: export TUNDISH_FORGES = $(abspath $(FORGES))
forges: build $(FORGES)/bin/runner $(HOSTS)/claude-code/node_modules $(HOSTS)/codex/node_modules ## play the forges' scenes and a night of real hosts on a real Gitea, which micromamba and go install into bin/forges
	TUNDISH_FORGES_RECORD=$(RECORD) $(TEST) -count=1 -timeout 30m -parallel 4 -v -run '$(ONLY)' ./internal/test/forgetest
	TUNDISH_HOSTS="$(abspath $(HOSTS))" TUNDISH_PROGRAM="$(abspath $(BIN))/tundish" \
		$(TEST) -count=1 -timeout 30m -v -run TestANightOnGitea ./internal/test/hosttest

$(FORGES)/bin/gitea:
	micromamba create -y -p "$(abspath $(FORGES))" -c conda-forge gitea=1.25.5 tea=0.12.0

$(FORGES)/bin/runner: | $(FORGES)/bin/gitea
	CGO_ENABLED=0 GOGC=400 GOBIN="$(abspath $(@D))" $(GO) install gitea.com/gitea/runner@v1.0.9-0.20260731160927-34bfa1915022

# Claude Code, Git Bash and PowerShell for Windows, under WINE.
.PHONY: hosts-wine
hosts-wine: $(HOSTS)/claude-windows/node_modules $(HOSTS)/windows-tools ## run Claude Code for Windows under WINE (wine), version 10
	GOOS=windows CGO_ENABLED=0 $(GO) build -o $(BIN)/windows/ ./cmd/... ./internal/test/hosttest/testdata/git
	TUNDISH_HOSTS="$(abspath $(HOSTS))" TUNDISH_WINE=$(WINE) TUNDISH_PROGRAM="$(abspath $(BIN))/windows" \
		$(TEST) -count=1 -timeout 1h -v -run TestWine ./internal/test/hosttest

$(HOSTS)/claude-windows/node_modules:
	npm install --prefix $(@D) --no-fund --no-audit --ignore-scripts --force $(subst code@,code-win32-x64@,$(HOST_claude-code))

$(HOSTS)/windows-tools:
	micromamba create -y -p "$(abspath $@)" --platform win-64 -c conda-forge m2-bash powershell
	mkdir -p $@/Library/tmp

.PHONY: bench
bench: ## measure whole processes (docs/performance.md)
	$(GO) run ./bench

.PHONY: clean
clean: ## remove bin
	rm -rf $(BIN)
