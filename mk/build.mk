# The two builds, and the flags of every go command.

.PHONY: build-cgo build-wasm demo-tundish demo-tundish-net

# Where a C compiler works, the first build uses it; everywhere else, and with
# CGO_ENABLED=0, SQLite comes as translated Go code ("wasm").
HAVE_CC = $(eval HAVE_CC := $$(shell $(FIND_CC)))$(HAVE_CC)
FIND_CC = [ "$$$$($(GO) env CGO_ENABLED)" = 1 ] && \
	printf '\043include <stdlib.h>\nint main(void) { return 0; }\n' | \
	$$$$($(GO) env CC) -x c -o /dev/null - >/dev/null 2>&1 && echo yes
STATIC_CC = $(shell printf 'int main(void) { return 0; }\n' | \
	$$($(GO) env CC) -static -x c -o /dev/null - >/dev/null 2>&1 && echo " -linkmode external -extldflags -static")
DRIVER = $(if $(HAVE_CC),cgo,wasm)
CGO    = $(if $(HAVE_CC),1,0)

# Every go command has the same flags, including those that tests start. So each package is
# compiled once, with and without cgo: SQLite alone takes a minute. netgo, osusergo and
# a static link each save start-up time. Without symbols for debuggers, compiling and linking
# are faster. The repository's state is left out, so that a build is the same in every clone.
# On macOS, only the system's library knows the users, and the hosts of a VPN.
SYSTEM         := $(or $(GOOS),$(shell $(GO) env GOOS))
TAGS_darwin    := sqlite_omit_load_extension
TAGS_other     := netgo,osusergo,sqlite_omit_load_extension
TAGS           := $(or $(TAGS_$(SYSTEM)),$(TAGS_other))
export GOFLAGS := -gcflags=all=-dwarf=false $(GOFLAGS) -trimpath -buildvcs=false -ldflags=-s -tags=$(TAGS)

BUILD_CGO  = CGO_ENABLED=1 $(GO) build -ldflags '-s $(STAMP)$(STATIC_CC)'
BUILD_WASM = CGO_ENABLED=0 $(GO) build -ldflags '-s $(STAMP)'

# tundish version prints the commit, which is the same in every clone. With changed files, or
# without git, it prints the program's checksum.
COMMIT = $(shell [ -e .git ] && git diff --quiet HEAD 2>/dev/null && git rev-parse HEAD | cut -c 1-12)
STAMP  = -X github.com/tundish-go/tundish/cmd/internal/cli/admincmd.commit=$(COMMIT) $(STAMP_TIME)

# By the time of its commit, a program knows whether it is newer than the poller that runs.
STAMP_TIME = -X github.com/tundish-go/tundish/cmd/internal/session/singleton.committed=$(shell [ -e .git ] && git log -1 --no-show-signature --format=%ct 2>/dev/null)

# What a short process never fills: SQLite's memory for pages and small objects
# that is set aside at every open, and its counts of memory (decision 14).
export CGO_CFLAGS ?= -O2 -DSQLITE_DEFAULT_PCACHE_INITSZ=0 -DSQLITE_DEFAULT_LOOKASIDE=512,16 -DSQLITE_DEFAULT_MEMSTATUS=0

build-cgo: ## build bin/tundish-cgo and bin/tundish-cgo-net, SQLite in C
	$(BUILD_CGO) -o $(BIN)/tundish-cgo ./cmd/tundish
	$(BUILD_CGO) -o $(BIN)/tundish-cgo-net ./cmd/tundish-net

build-wasm: ## build bin/tundish-wasm and bin/tundish-wasm-net, with Go alone
	$(BUILD_WASM) -o $(BIN)/tundish-wasm ./cmd/tundish
	$(BUILD_WASM) -o $(BIN)/tundish-wasm-net ./cmd/tundish-net

# The demo has programs of its own, because SQLite's C code compiles several times sooner without
# optimization. The Go packages get the usual flags, so make install and make test find them in the cache.
demo-tundish demo-tundish-net: demo-%:
	CGO_ENABLED=$(CGO) CGO_CFLAGS='$(CGO_CFLAGS) -O0' GOGC=400 $(GO) build -o $(BIN)/demo/$* ./cmd/$*
