# Searches for faults that take minutes or hours.

.PHONY: test-slow fuzz mutate monkey faults

test-slow: ## make test-all with many more rounds, and the slow scripts
	TUNDISH_SLOW=1 TUNDISH_LONG=1 $(MAKE) --no-print-directory TIMEOUT=3h MEMORY= test-all

# FUZZTIME is a duration, or a number of inputs such as 500x.
FUZZTIME ?= 30s

# Each is FOLDER:NAME. They are found in the source, because go test -list would link every package's tests.
FUZZ_TARGETS = $(shell grep -roE --include='*_test.go' --exclude-dir=$(BIN) '^func Fuzz[[:alnum:]_]+' . | sed 's|/[^/]*:func |:|' | sort)

fuzz: ## run each fuzz target for FUZZTIME (30s)
	@status=0; for target in $(or $(FUZZ_TARGETS),$(error found no fuzz targets)); do \
		echo "$$target"; \
		$(GO) test -vet=off -run '^$$' -fuzz "^$${target#*:}\$$" -fuzztime $(FUZZTIME) "$${target%:*}" || status=1; \
	done; exit $$status

GREMLINS = $(GO) run github.com/go-gremlins/gremlins/cmd/gremlins@v0.6.0 unleash --config mk/gremlins.yml

MUTATE  ?= ./domain $(ADAPTER_RULES) ./cmd/internal/domain ./app

# gremlins derives its time limit from a first run of the tests, which therefore must not come from the cache.
mutate: GOFLAGS += -count=1 -vet=off -short=false
mutate: ## change the conditions in the folders MUTATE (the three domain folders and app) one by one: a test must fail for at least 90 % of them
	status=0; for folder in $(MUTATE); do $(GREMLINS) $$folder || status=1; done; exit $$status

# MONKEYTIME is how long each build runs. What a failed round prints repeats it, with
# ONLY, SEED and STEPS.
MONKEYTIME ?= 20m

monkey: ## use one database in every way at random, with kills and full disks, for MONKEYTIME (20m) on both builds
	TUNDISH_MONKEY=$(MONKEYTIME) TUNDISH_MONKEY_SEED=$(SEED) TUNDISH_MONKEY_STEPS='$(STEPS)' \
		$(TEST) -count=1 -timeout 24h -v -run 'TestMonkey$$/$(ONLY)' ./internal/test/interop

faults: ## inflict a fault at each system call that writes a user's file, each on the background processes, and twenty random mixes from SEED; ONLY selects by name
	TUNDISH_LONG=1 $(TEST) -count=1 -timeout 2h -run '(FaultAtEachCall|SaysThatItMayBe|RepeatNoID)$$/$(ONLY)' ./internal/test/interop
	TUNDISH_LONG=1 TUNDISH_HEAL_SEED=$(SEED) $(TEST) -count=1 -timeout 1h -v -run 'TestAFailedBuildGetsThroughRandomFaults/$(ONLY)' ./cmd/tundish
