# The targets for daily work. make help lists all, and the files in mk/ have the others.

.DEFAULT_GOAL := help
SHELL         := /bin/sh

GO  ?= go
BIN := bin

# The pure rules that decide about one adapter's mechanism.
ADAPTER_RULES := ./adapters/internal/sqlstore/restored ./adapters/postgres/internal/sharing ./adapters/relay/internal/adoption

include mk/build.mk mk/test.mk mk/lint.mk mk/stress.mk mk/peers.mk mk/release.mk

.PHONY: help build install demo quick test test-all lint fmt docs bench clean

help: ## print this list
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / { printf "  make %-16s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

# The old programs are removed first: macOS kills a signed one that was overwritten in place. Unchanged ones stay,
# because a new time of bin would end the cached results of tests that list the checkout.
build: ## build bin/tundish and bin/tundish-net: cgo where a C compiler is, else wasm
	@$(MAKE) --no-print-directory build-$(DRIVER)
	@for suffix in "" -net; do \
		built=$(BIN)/tundish-$(DRIVER)$$suffix copy=$(BIN)/tundish$$suffix; \
		cmp -s $$built $$copy || { rm -f $$copy && cp $$built $$copy; } || exit; \
	done
	@echo "$(BIN)/tundish is the $(DRIVER) build"

PREFIX ?= $(HOME)/.local

install: build ## build, and copy the programs to PREFIX/bin (~/.local/bin), and the completions to PREFIX/share
	install -d "$(PREFIX)/bin"
	install $(BIN)/tundish-net $(BIN)/tundish "$(PREFIX)/bin"
	@sh dist/completions.sh "$(PREFIX)"
	@case ":$$PATH:" in *":$(PREFIX)/bin:"*) ;; *) echo "Add $(PREFIX)/bin to the PATH in your shell's profile." ;; esac

demo: ## show how mail wakes an agent, a prompt of the outbox, and a checklist
	@echo "Compiling tundish and SQLite. This happens once, and takes one to three minutes."
	@$(MAKE) -s demo-tundish
	@sh demo/run.sh $(BIN)/demo/tundish $(MAKE) -s demo-tundish-net

quick: export TMPDIR ?= $(MEMORY)
quick: ## test only the pure packages, app, service and the plans of init, in under a minute
	$(TEST) -short ./domain/... $(ADAPTER_RULES) ./cmd/internal/domain/... ./app/... ./cmd/internal/service/... ./cmd/internal/setup ./cmd/internal/test/quotetest

# The Go tests take longest, so the other parts run beside them, one after the other. The totals are printed last, even
# after a failure.
test: skip-log ## check the format, and run the short tests of Go and Python, with the conformance suite on both SQLite drivers
	@status=0; \
	if $(MAKE) --no-print-directory check-format check-build; then \
		$(MAKE) --no-print-directory --keep-going -j2 check-tests check-python check-other-driver SHORT=-short || status=1; \
		echo "Only make test-all runs the long tests, the other tests on the second driver, the race detector and go vet."; \
	else \
		$(FAILED) "the format check or the build failed"; status=1; \
	fi; \
	$(SUMMARY) && exit $$status

# mk/test.mk has the parts. The first and the last run alone. The others run two at a time, the longest first, so that
# one has work for the processor while the other waits.
test-all: check-format check-vet check-builds skip-log ## run every test on both builds, with the race detector, and vet for all systems
	@status=0; \
	$(MAKE) --no-print-directory check-fleet || status=1; \
	$(MAKE) --no-print-directory -j2 check-command check-packages check-scenarios \
		check-systems check-python check-vet-wasm check-modules SHORT= || status=1; \
	$(MAKE) --no-print-directory check-postgres && exit $$status
	@$(SUMMARY)
	@echo "make test-all: passed"

lint: lint-go lint-python lint-shell ## golangci-lint, ruff, mypy, actionlint and shellcheck, which it installs into bin

fmt: ## format all Go files
	$(GO) fmt ./...

docs: build ## write docs/reference.md from the commands' help
	$(BIN)/tundish gen-reference docs/reference.md

bench: ## measure whole processes (docs/guides/performance.md)
	$(GO) run ./bench

clean: ## remove bin
	rm -rf $(BIN)
