# Tests against other people's real programs, which these targets install.

.PHONY: peer-tools peers axe github gitlab prometheus hosts forges hosts-wine

PEERS ?= $(BIN)/peers

peers: $(PEERS)/node_modules/opencode-ai $(PEERS)/opencode2/node_modules ## deliver to real servers of opencode 1 and 2, which npm installs into bin/peers
	TUNDISH_PEERS="$(abspath $(PEERS))" $(TEST) -count=1 -timeout 20m -v ./internal/test/opencodetest

$(PEERS)/node_modules/opencode-ai:
	npm install --prefix $(PEERS) --no-fund --no-audit --ignore-scripts $(HOST_opencode) $(HOST_opencode-plugin)

$(PEERS)/opencode2/node_modules:
	npm install --prefix $(PEERS)/opencode2 --no-fund --no-audit --ignore-scripts $(HOST_opencode2)

# With CI=true, the test fails without Chromium, where it would skip itself and pass.
axe: $(PEERS)/node_modules/axe-core ## check the web page's accessibility, with rules that npm installs into bin/peers
	CI=true AXE="$(abspath $(PEERS))/node_modules/axe-core/axe.min.js" $(TEST) -count=1 -run TestPagesFitAPhoneAndAreAccessible ./cmd/internal/web

$(PEERS)/node_modules/axe-core:
	npm install --prefix $(PEERS) --no-fund --no-audit --ignore-scripts axe-core@4.14.1

# The forges' own clients. GH may name another gh.
CLIENTS := $(abspath $(PEERS))/clients
GH      ?= $(CLIENTS)/gh/bin/gh
GLAB    := $(CLIENTS)/glab/bin/glab
OPENAPI := $(PEERS)/node_modules/@octokit/openapi

# A folder of its own lets npm install this while it installs the others.
WEBHOOKS := $(PEERS)/webhooks/node_modules/@octokit/webhooks-examples

$(CLIENTS)/gh/bin/gh:     PACKAGE := gh=2.102.0
$(CLIENTS)/glab/bin/glab: PACKAGE := glab=1.91.0
$(CLIENTS)/gh/bin/gh $(CLIENTS)/glab/bin/glab:
	micromamba create --yes --quiet --always-copy -p "$(CLIENTS)/$(@F)" -c conda-forge $(PACKAGE)

# PROMTOOL may name another promtool, by its full path.
PROMTOOL ?= $(CLIENTS)/promtool/usr/bin/promtool

# Debian 12 has promtool only in the package of the server. Installing that would start it, so this only unpacks it.
$(CLIENTS)/promtool/usr/bin/promtool:
	rm -rf "$(CLIENTS)/promtool" && mkdir -p "$(CLIENTS)/promtool"
	cd "$(CLIENTS)/promtool" && { apt-get download -qq promtool 2>/dev/null || apt-get download -qq prometheus; }
	cd "$(CLIENTS)/promtool" && dpkg-deb --fsys-tarfile *.deb | tar -x ./usr/bin/promtool

prometheus: $(PROMTOOL) ## check the metrics and the guide's alerts with Debian's promtool, which is unpacked into bin/peers
	TUNDISH_TEST_PROMTOOL="$(PROMTOOL)" $(TEST) -count=1 -v -run TestPromtool ./cmd/internal/web

# What make axe, make github, make gitlab and make prometheus download.
peer-tools: $(PEERS)/node_modules/axe-core $(OPENAPI) $(WEBHOOKS) $(GLAB) $(PROMTOOL) $(filter $(CLIENTS)/%,$(GH))

# These long tests get answers that no short one gets, such as a cancelled check or a bot's review.
SIMULATIONS := TestEachPullRequestOfASimulatedWeek|TestEveryPullRequestIsMerged|TestAUserWhoMerges|TestEachWayOfWorking|TestAHundredLeftPullRequests

# The test server records what the poller's tests and gh exchange with it. The last run checks that.
github: export GOGC = 400
github: export TUNDISH_GITHUB_RECORD = $(abspath $(BIN))/github
github: $(OPENAPI) $(WEBHOOKS) $(filter $(CLIENTS)/%,$(GH)) ## check the test server for GitHub and the poller against GitHub's OpenAPI description, compare them with gh, and try GitHub's example webhooks
	@command -v "$(GH)" >/dev/null || { echo "$(GH) was not found; set GH to the path of GitHub's gh, or leave it unset"; exit 1; }
	TUNDISH_GITHUB_WEBHOOKS="$(abspath $(WEBHOOKS))/api.github.com/index.json" \
		$(TEST) -count=1 -run GitHubWebhook ./cmd/internal/recipes ./cmd/internal/webhooks ./internal/test/interop
	rm -rf $(BIN)/github && mkdir -p $(BIN)/github
	TUNDISH_GH="$(GH)" $(TEST) -count=1 -short -skip TestGhPrChecks ./internal/test/githubtest ./cmd/internal/test/forgetest ./cmd/internal/builds/...
	$(TEST) -count=1 -run '$(SIMULATIONS)' ./cmd/internal/builds/poller
	TUNDISH_GH="$(GH)" $(TEST) -count=1 -v -run TestGhPrChecks ./cmd/internal/builds/poller
	TUNDISH_GITHUB_OPENAPI="$(abspath $(OPENAPI))/generated/api.github.com.json" $(TEST) -count=1 -v -run TestOpenAPI ./internal/test/githubtest

$(OPENAPI):
	npm install --prefix $(PEERS) --no-fund --no-audit --ignore-scripts @octokit/openapi@24.0.0

$(WEBHOOKS):
	npm install --prefix $(PEERS)/webhooks --no-fund --no-audit --ignore-scripts @octokit/webhooks-examples@7.6.1

# No registry has GitLab's description. It is doc/api/openapi/openapi_v2.yaml in GitLab's source.
gitlab: $(GLAB) ## check the test server for GitLab and the poller against glab, and against the OpenAPI description in the file GITLAB_OPENAPI, if that is set
	@[ -f "$(GITLAB_OPENAPI)" ] || [ -z "$(GITLAB_OPENAPI)" ] || { echo "GITLAB_OPENAPI names $(GITLAB_OPENAPI), which is not a file"; exit 1; }
	PATH="$(dir $(GLAB)):$$PATH" TUNDISH_GLAB=1 TUNDISH_GITLAB_OPENAPI="$(abspath $(GITLAB_OPENAPI))" $(TEST) -count=1 ./cmd/internal/builds/gitlab
	@[ -n "$(GITLAB_OPENAPI)" ] || echo "Not compared with GitLab's OpenAPI description, because GITLAB_OPENAPI is not set"

# Real hosts of agents. HOSTS may name a folder that holds them already, ONLY a test such
# as TestPage or a part of the table such as codex or claude-code/Stop. With RECORD=1,
# what the hooks are told becomes the fixtures of their tests.
HOSTS ?= $(BIN)/hosts
ONLY  ?= .

HOST_TESTS = $(if $(filter . Test%,$(ONLY)),,TestHosts/)$(ONLY)

HOST_claude-code     := @anthropic-ai/claude-code@2.1.361
HOST_claude-sdk      := @anthropic-ai/claude-agent-sdk@0.3.361
HOST_claude-python   := claude-agent-sdk==0.2.205
HOST_codex           := @openai/codex@0.182.0
HOST_gemini          := @google/gemini-cli@0.72.0
HOST_copilot         := @github/copilot@1.0.102
HOST_opencode        := opencode-ai@1.19.6
HOST_opencode-plugin := @opencode-ai/plugin@1.19.3
HOST_opencode2       := @opencode/cli@2.2.5
HOST_pi              := @earendil-works/pi-coding-agent@1.10.0
HOST_pi-node         := nodejs=22
HOST_gaff            := gaffr==0.1.4

hosts: build $(addprefix $(HOSTS)/,$(addsuffix /node_modules,claude-code claude-sdk codex gemini copilot opencode opencode-plugin opencode2 pi) pi-node/bin/node gaff/bin/gaff claude-sdk-python) ## run agents in real hosts, which npm, pip and micromamba install into bin/hosts, and print where mail reached the model
	TUNDISH_HOSTS="$(abspath $(HOSTS))" TUNDISH_HOSTS_RECORD=$(RECORD) TUNDISH_PROGRAM="$(abspath $(BIN))/tundish" \
		$(TEST) -count=1 -timeout 2h -parallel 6 -v -run '$(HOST_TESTS)' ./cmd/internal/test/hosttest

$(HOSTS)/%/node_modules:
	npm install --prefix $(HOSTS)/$* --no-fund --no-audit --ignore-scripts $(HOST_$*)

# pi needs a later Node.js than the other hosts.
$(HOSTS)/pi-node/bin/node:
	micromamba create -y -p "$(abspath $(HOSTS))/pi-node" -c conda-forge $(HOST_pi-node)

# For the system's Python, because the user who runs the hosts may be unable to read another.
$(HOSTS)/claude-sdk-python:
	python3 -m pip --python /usr/bin/python3 install --quiet --target $@ $(HOST_claude-python)

$(HOSTS)/gaff/bin/gaff:
	python3 -m venv $(HOSTS)/gaff
	$(HOSTS)/gaff/bin/pip install --quiet $(HOST_gaff)

# A real Gitea and its runner. FORGES may name a folder that holds them already. With RECORD=1, its
# answers become those that make test replays.
FORGES ?= $(BIN)/forges

forges: export TUNDISH_FORGES = $(abspath $(FORGES))
forges: build $(FORGES)/bin/runner $(HOSTS)/claude-code/node_modules $(HOSTS)/codex/node_modules ## play the forges' scenes and a night of real hosts on a real Gitea, which micromamba and go install into bin/forges
	TUNDISH_FORGES_RECORD=$(RECORD) $(TEST) -count=1 -timeout 30m -parallel 4 -v -run '$(ONLY)' ./cmd/internal/test/forgetest
	TUNDISH_HOSTS="$(abspath $(HOSTS))" TUNDISH_PROGRAM="$(abspath $(BIN))/tundish" \
		$(TEST) -count=1 -timeout 30m -v -run TestANightOnGitea ./cmd/internal/test/hosttest

$(FORGES)/bin/gitea:
	micromamba create -y -p "$(abspath $(FORGES))" -c conda-forge gitea=1.25.5 tea=0.12.0

$(FORGES)/bin/runner: | $(FORGES)/bin/gitea
	CGO_ENABLED=0 GOGC=400 GOBIN="$(abspath $(@D))" $(GO) install gitea.com/gitea/runner@v1.0.9-0.20260731160927-34bfa1915022

# Claude Code, Git Bash and PowerShell for Windows, under WINE.
hosts-wine: $(HOSTS)/claude-windows/node_modules $(HOSTS)/windows-tools ## run Claude Code for Windows under WINE (wine), version 10
	GOOS=windows CGO_ENABLED=0 $(GO) build -o $(BIN)/windows/ ./cmd/... ./cmd/internal/test/hosttest/testdata/git
	TUNDISH_HOSTS="$(abspath $(HOSTS))" TUNDISH_WINE=$(WINE) TUNDISH_PROGRAM="$(abspath $(BIN))/windows" \
		$(TEST) -count=1 -timeout 1h -v -run TestWine ./cmd/internal/test/hosttest

$(HOSTS)/claude-windows/node_modules:
	npm install --prefix $(@D) --no-fund --no-audit --ignore-scripts --force $(subst code@,code-win32-x64@,$(HOST_claude-code))

$(HOSTS)/windows-tools:
	micromamba create -y -p "$(abspath $@)" --platform win-64 -c conda-forge m2-bash powershell
	mkdir -p $@/Library/tmp
