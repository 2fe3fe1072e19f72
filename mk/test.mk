# The parts of make test and make test-all, and the tests for other systems and for root.

.PHONY: skip-log check-build check-builds check-tests check-other-driver check-python check-fresh-python python test-root test-windows test-386 test-newest
.PHONY: check-fleet check-command check-packages check-scenarios check-postgres

# TIMEOUT is how long the tests of one package may take. Only a test that hangs should reach it, even on a busy machine.
TIMEOUT ?= 1h

# This asks for the long tests too, unless a target adds -short.
TEST = $(GO) test -vet=off $(SHUFFLE) -short=false -timeout $(TIMEOUT)

# Go caches no result of a shuffled run. So make test and make quick keep the order, and skip unchanged packages.
SHUFFLE := -shuffle=on
check-tests check-other-driver quick: SHUFFLE :=

# Tests run through SKIPS, which prints their progress and records each result in RESULTS. A recipe records a step of
# its own by calling LEFT_OUT or FAILED with the reason.
SKIPS     := $(BIN)/tools/skips
RESULTS   := $(BIN)/test-results
RECORD_RUN = $(SKIPS) record $(RESULTS)
NOTE_TEST  = $(RECORD_RUN) $(TEST) -json
LEFT_OUT   = printf 'skipped\tmake\t%s\t%s\n' >>$(RESULTS) $@
FAILED     = printf 'failed\tmake\t%s\t%s\n' >>$(RESULTS) $@
SUMMARY    = $(SKIPS) summary $(RESULTS) .ci/skips

skip-log:
	@CGO_ENABLED=0 GOGC=400 $(GO) build -o $(SKIPS) ./internal/test/skips
	@: >$(RESULTS)

# These tests can be compiled before SQLite is, and go test then finds them in the cache.
COMPILED_EARLY := ./domain/... ./cmd/internal/domain/... ./cmd/internal/setup/... ./internal/lib/... \
	./cmd/internal/lib/... ./internal/test/archtest ./internal/test/interop

# The tests expect programs that are not stamped with a commit. SQLite keeps one core busy for a minute, so go list
# compiles the programs' other packages and some tests meanwhile. With less garbage collection, that takes a tenth less.
check-build:
	@echo "building the programs (the first run compiles SQLite, which takes a minute or two)"
	@CGO_ENABLED=$(CGO) GOGC=400 $(GO) list -export -test ./cmd/tundish-net $(COMPILED_EARLY) >/dev/null
	@GOGC=400 $(MAKE) --no-print-directory COMMIT= build

check-builds: check-build
	@GOGC=400 $(MAKE) --no-print-directory COMMIT= build-wasm

# Tests keep their files in memory, if programs run there and 3 GB are free: a disk takes a
# fifth of the processor's time, and most of the waiting. The long tests use the disk.
MEMORY = $(shell ! grep -q " /dev/shm .*noexec" /proc/mounts 2>/dev/null && \
	df -Pk /dev/shm 2>/dev/null | awk 'NR == 2 && $$4 > 3e6 { print "/dev/shm" }')

# The temporary folder of macOS is behind a link, and too long for the names of sockets.
ifeq ($(shell uname),Darwin)
export TMPDIR := /private/tmp
endif

# The packages with tests. Those that take longest start first.
SLOWEST   := ./cmd/tundish ./internal/test/interop ./cmd/internal/session ./cmd/internal/builds/poller ./adapters/postgres \
	./cmd/internal/web ./internal/test/librarytest ./adapters/sqlite_wasm ./cmd/internal/setup/settings \
	./app ./app/outbox ./cmd/internal/mcpserver ./internal/test/shoptest ./internal/test/archtest
WITH_TESTS = $(SLOWEST) $(filter-out $(SLOWEST),$(patsubst $(shell $(GO) list -m)%,.%,$(shell \
	CGO_ENABLED=$(CGO) $(GO) list -e -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' ./...)))

# The test programs are kept in KEPT_TESTS, and only those that have changed are linked again.
KEPT_TESTS ?= $(abspath $(BIN))/tests
KEEP_LINKS  = sh '$(CURDIR)/internal/test/keeplinks/keep.sh' '$(KEPT_TESTS)'

# Many tests wait for processes, servers and leases, so more of them run than there are cores.
# They take the programs from check-build (internal/test/programs).
JOBS     ?= $(shell echo $$(($$(getconf _NPROCESSORS_ONLN) + 2)))
RUN_TESTS = MAKEFLAGS= CGO_ENABLED=$(CGO) TUNDISH_BUILDS="$(abspath $(BIN))" $(NOTE_TEST) -p $(JOBS) -parallel $(JOBS) -toolexec "$(KEEP_LINKS)"
NO_CC     = $(LEFT_OUT) "no C compiler: the cgo driver, the scripts on its build and the race detector did not run"

# A cached result of tests that run the programs holds only for the same programs (internal/test/testcache).
BUILDS_SUM = $$(cksum $(BIN)/tundish-$(DRIVER) $(BIN)/tundish-$(DRIVER)-net)

# With a C compiler, make test uses the cgo driver, and runs only the conformance suite on the wasm driver.
OTHER_DRIVER = $(if $(HAVE_CC),./adapters/sqlite_wasm)

# make test compiles a few large modules without optimization, which takes much less time. The programs that it builds
# contain none of them. make test-all compiles them as usual.
UNOPTIMIZED     = $(foreach module,$(1),-gcflags='$(module)/...=-N -l -dwarf=false')
BROWSER_MODULES := github.com/chromedp github.com/go-json-experiment
WASM_MODULE     := github.com/ncruces/go-sqlite3-wasm

# These and check-python run through test or test-all, which build what they need.
check-tests check-other-driver check-fleet check-command check-packages check-scenarios check-postgres: export TMPDIR ?= $(MEMORY)

check-tests:
	@[ -n "$(HAVE_CC)" ] || $(NO_CC)
	@GOGC=400 TUNDISH_BUILDS_SUM="$(BUILDS_SUM)" $(RUN_TESTS) $(call UNOPTIMIZED,$(BROWSER_MODULES)) \
		-short $(filter-out $(OTHER_DRIVER),$(WITH_TESTS))

check-other-driver:
	@[ -z "$(OTHER_DRIVER)" ] || GOGC=400 $(RUN_TESTS) $(call UNOPTIMIZED,$(WASM_MODULE)) \
		-short -run '^TestStorage$$' $(OTHER_DRIVER)

# make test-all puts each package into one of four groups: COMMAND, SCENARIOS, RACE, or else PLAIN.
COMMAND   := ./cmd/tundish
SCENARIOS := ./internal/test/interop ./internal/test/librarytest

# The race detector needs cgo, and compiles everything again. So it gets only the packages in which goroutines of ours
# share memory. % matches any text.
RACE := ./adapters/deliver_% ./adapters/internal/httpsend ./adapters/internal/sqlstore ./adapters/jq ./adapters/memory \
	./adapters/postgres% ./adapters/sqlite_cgo ./app% ./bench ./ports/porttest \
	./cmd/internal/cli ./cmd/internal/cli/outboxcmd ./cmd/internal/mcpserver ./cmd/internal/rpc% ./cmd/internal/service% \
	./cmd/internal/lib/awake ./cmd/internal/lib/loopback ./cmd/internal/lib/monitor ./cmd/internal/web ./cmd/internal/webhooks \
	./cmd/internal/session ./cmd/internal/session/notifier ./cmd/internal/session/process \
	./internal/lib/activetime ./internal/lib/child ./internal/lib/stdio ./internal/lib/walwatch ./adapters/relay \
	./internal/test/ordertest ./internal/test/shoptest ./internal/test/skips
RACED = $(if $(HAVE_CC),$(filter $(RACE),$(WITH_TESTS)))
PLAIN = $(filter-out $(COMMAND) $(SCENARIOS) $(RACED),$(WITH_TESTS))

# These long tests of RACE run without the detector, which would only slow them. With it, the largest payload would
# take as long to encode as the server waits (PG-4.1).
NO_RACE_PACKAGES := ./adapters/jq ./adapters/postgres ./adapters/sqlite_cgo ./cmd/internal/session
NO_RACE_TESTS    := \
	TestEveryEvaluationEnds \
	TestHostileExpressionsHaveFixedOutcomes \
	TestBacklogWithoutStatisticsReadsFewRows \
	TestOptimisticTransactionsStoreWhatUsualOnesDo \
	TestStorage/(mixed|direct|pgbouncer|distant)/the_largest_payload \
	TestEachDriverFaultIsHandled \
	TestIDsStayExactInJavaScriptAfterHundredsOfRestores \
	TestNoSequenceRepeatsAnsweredMailOrLosesOther \
	TestAChangedFormatRepeatsNoMailWithoutEnd
NO_RACE = $(subst $() ,|,$(NO_RACE_TESTS))

# These scenarios overload the machine with sixteen replicas and over a hundred server processes, so they run alone.
FLEET := TestFleetOutlasts

check-fleet:
	@$(RUN_TESTS) -run $(FLEET) ./internal/test/librarytest

check-command:
	@$(RUN_TESTS) $(COMMAND)

check-scenarios:
	@$(RUN_TESTS) -skip $(FLEET) $(SCENARIOS)

# With less garbage collection, linking and running these tests takes up to a fifth less.
# The other parts keep Go's default, which is what users' programs have.
check-packages check-postgres: export GOGC = 400

check-packages:
	@status=0; \
	$(RUN_TESTS) $(PLAIN) || status=1; \
	if [ -z "$(HAVE_CC)" ]; then $(NO_CC); exit $$status; fi; \
	$(RUN_TESTS) -run '$(NO_RACE)' $(NO_RACE_PACKAGES) || status=1; \
	echo "with the race detector:"; \
	$(RUN_TESTS) -race -skip '$(NO_RACE)' $(filter-out ./adapters/postgres,$(RACED)) && exit $$status

# This package of RACE runs alone, because it tests the server's limits of a second and less (PG-4).
check-postgres:
	@[ -z "$(HAVE_CC)" ] || $(RUN_TESTS) -race -skip '$(NO_RACE)' ./adapters/postgres

VENV   := $(BIN)/python
PYTHON ?= python3
PIP    := $(VENV)/bin/python -m pip install --quiet --disable-pip-version-check

# The tests import few of the installed modules, so pip does not compile them in advance.
$(VENV)/installed-short: tools/requirements-short.txt
	$(PYTHON) -m venv --clear $(VENV)
	$(PIP) --no-compile -r $<
	@touch $@

$(VENV)/installed: tools/requirements.txt $(VENV)/installed-short
	$(PIP) -r $<
	@touch $@

# The tests import the package as pip installs it.
PYTEST = TUNDISH_CLIENT_ONLY=1 $(RECORD_RUN) $(PIP) --no-index --no-build-isolation --force-reinstall ./python && \
	TUNDISH_PROGRAM="$(abspath $(BIN))/tundish" $(RECORD_RUN) \
	$(VENV)/bin/python -B -X dev -m pytest -q -rpfEs --no-fold-skipped -p no:cacheprovider python/tests

# With SHORT=-short, this skips the long tests and does not install their packages.
check-python:
	@if ! $(PYTHON) -c 'import ensurepip, sys; sys.exit(sys.version_info < (3, 10))' 2>/dev/null; then \
		$(LEFT_OUT) "no Python 3.10 or newer with venv: pytest did not run"; \
	elif ! $(MAKE) --no-print-directory $(VENV)/installed$(SHORT); then \
		$(LEFT_OUT) "pip could not install tools/requirements$(SHORT).txt: pytest did not run"; \
	else \
		$(PYTEST) $(if $(SHORT),--short); \
	fi

OLDEST_PYTHON := $(BIN)/tools/python-3.10/bin/python
NEWEST_PYTHON := $(BIN)/tools/python-3.15/bin/python
PYTHONS       ?= $(OLDEST_PYTHON) $(NEWEST_PYTHON) $(PYTHON)

python: build skip-log $(filter $(OLDEST_PYTHON) $(NEWEST_PYTHON),$(PYTHONS)) ## test only the Python package, in fresh environments of PYTHONS: the oldest, the newest and python3
	@status=0; for python in $(PYTHONS); do \
		$(MAKE) --no-print-directory check-fresh-python PYTHON=$$python || status=1; \
	done; exit $$status

# The short tests run first, to show that they need none of the long tests' packages.
check-fresh-python:
	@$(PYTHON) --version
	@$(MAKE) --no-print-directory --always-make $(VENV)/installed-short
	$(PYTEST) -m 'not long'
	@$(MAKE) --no-print-directory $(VENV)/installed
	$(PYTEST) -m long

test-root: RESULTS := $(RESULTS)-root
test-root: skip-log ## as root: run the tests that the last make test or test-all skipped for lack of root
	@[ "$$(id -u)" = 0 ] || { echo "make test-root needs root"; exit 1; }
	tests=$$($(SKIPS) root $(BIN)/test-results) && $(NOTE_TEST) $$tests
	@$(SUMMARY)

# These packages have no tests that need the tools of Unix.
PORTABLE := ./domain/... $(ADAPTER_RULES) ./app/... ./cmd/internal/domain/... ./adapters/jq ./adapters/memory/... ./adapters/sqlite_wasm \
	./cmd/internal/session/process ./cmd/internal/session/singleton ./cmd/internal/test/quotetest
WINE ?= wine

# Wine's services inherit the output of the program that starts them, and go test would wait for them to end.
# So they start here, and stay until ten minutes after the last test. The server needs its folder to exist.
START_WINE = mkdir -p "$${WINEPREFIX:-$$HOME/.wine}"; $(WINE:64=)server -p600 >/dev/null 2>&1; $(WINE) wineboot >/dev/null 2>&1 || true

test-windows: ## test the store and the rules as programs for Windows; on Linux with WINE (wine), version 10
	$(if $(WINE),$(START_WINE))
	GOOS=windows CGO_ENABLED=0 $(TEST) -exec '$(WINE)' $(PORTABLE)
	GOOS=windows CGO_ENABLED=0 $(TEST) -exec '$(WINE)' -run '^TestWindows' ./cmd/internal/setup/settings ./internal/lib/stdio \
		./internal/lib/home ./cmd/internal/cli/admincmd

test-386: export TMPDIR ?= $(MEMORY)
test-386: ## test the store, the rules and the recorded scripts with 32 bits, on Linux for amd64; SHORT=-short leaves out the long tests
	GOARCH=386 CGO_ENABLED=0 GOGC=400 $(TEST) $(SHORT) $(PORTABLE)
	GOARCH=386 CGO_ENABLED=0 $(TEST) -run '^(TestReference|TestBuildsOf32And64BitsShareADatabase)$$' ./cmd/tundish

# What a service links, and the tests of the whole. The programs always have the versions in go.mod.
LIBRARY = . ./adapters/... ./app/... ./domain/... ./ports/... ./tundishtest/... ./internal/test/librarytest \
	$(addsuffix ...,$(filter-out ./internal/test/,$(wildcard ./internal/*/)))

# go get changes go.mod, so it gets a copy of the tree.
test-newest: export TMPDIR ?= $(MEMORY)
test-newest: ## run the library's short tests, and all of PostgreSQL's, in a temporary copy, with the newest versions of its modules
	@copy=$$(mktemp -d) && trap 'rm -rf "$$copy"' EXIT && \
	tar -c -f - --exclude ./.git --exclude ./$(BIN) . | tar -x -f - -C "$$copy" && cd "$$copy" && \
	$(GO) get -u -t $(LIBRARY) && $(GO) version && \
	GOGC=400 $(TEST) -short $(LIBRARY) && GOGC=400 $(TEST) ./adapters/postgres/...
	@echo "make test-newest: passed"
