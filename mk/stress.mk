# Searches for faults that take minutes or hours. CI runs none of them.

.PHONY: test-slow fuzz mutate monkey faults

test-slow: ## make test-all with many more rounds, and the slow scripts
	TUNDISH_SLOW=1 TUNDISH_LONG=1 $(MAKE) --no-print-directory TIMEOUT=3h MEMORY= test-all

FUZZTIME ?= 30s

fuzz: ## run each fuzz target for FUZZTIME (30s)
	@for pkg in $$($(GO) list ./...); do \
		for target in $$($(GO) test -list '^Fuzz' $$pkg | grep '^Fuzz'); do \
			echo "$$pkg $$target"; \
			$(GO) test -run '^$$' -fuzz "^$$target\$$" -fuzztime $(FUZZTIME) $$pkg || exit 1; \
		done; \
	done

GREMLINS = $(GO) run github.com/go-gremlins/gremlins/cmd/gremlins@v0.6.0 unleash --config mk/gremlins.yml

# gremlins derives its time limit from a first run of the tests, which therefore must not come from the cache.
mutate: GOFLAGS += -count=1
mutate: ## change conditions in domain and internal/domain one by one: a test must fail for at least 90 % of them
	$(GREMLINS) ./domain
	$(GREMLINS) ./internal/domain

# MONKEYTIME is how long each build runs. What a failed round prints repeats it, with
# ONLY, SEED and STEPS.
MONKEYTIME ?= 20m

monkey: ## use one database in every way at random, with kills and full disks, for MONKEYTIME (20m) on both builds
	TUNDISH_MONKEY=$(MONKEYTIME) TUNDISH_MONKEY_SEED=$(SEED) TUNDISH_MONKEY_STEPS='$(STEPS)' \
		$(TEST) -count=1 -timeout 24h -v -run 'TestMonkey$$/$(ONLY)' ./internal/test/interop

faults: ## inflict each fault on the background processes, and twenty random mixes from SEED; ONLY selects by name
	TUNDISH_LONG=1 TUNDISH_HEAL_SEED=$(SEED) $(TEST) -count=1 -timeout 1h -v -run 'TestAFailedBuildGetsThroughRandomFaults/$(ONLY)' ./cmd/tundish
