package archtest

import (
	"regexp"
	"strings"
	"testing"
)

// The tests in this file show each law failing: a law that cannot fail is none.

func TestImportLawCatches(t *testing.T) {
	tests := map[string]struct {
		pkg  pkg
		want string // a part of the only violation; "" for none
	}{
		"a package in no layer":    {pkg{path: "cmd/internal/website"}, "no layer"},
		"builds on service":        {pkg{path: "cmd/internal/builds", imports: []string{module + "/cmd/internal/service"}}, "cmd/internal/service"},
		"builds on net/http":       {pkg{path: "cmd/internal/builds", imports: []string{"net/http"}}, "barred"},
		"builds on an adapter":     {pkg{path: "cmd/internal/builds", imports: []string{module + "/cmd/internal/builds/github"}}, "github"},
		"poller on an adapter":     {pkg{path: "cmd/internal/builds/poller", imports: []string{module + "/cmd/internal/builds/github"}}, "github"},
		"standard library":         {pkg{path: "adapters/memory", imports: []string{"os", "database/sql"}}, ""},
		"domain on a module":       {pkg{path: "domain", imports: []string{yaml}}, "domain imports " + yaml},
		"inbox on storage":         {pkg{path: "domain/inbox", imports: []string{module + "/ports/storage"}}, "ports/storage"},
		"inbox on outbox":          {pkg{path: "domain/inbox", imports: []string{module + "/domain/outbox"}}, "domain/outbox"},
		"inbox on domain":          {pkg{path: "domain/inbox", imports: []string{module + "/domain"}}, ""},
		"inbox on os":              {pkg{path: "domain/inbox", imports: []string{"os"}}, "barred"},
		"inbox on net/http":        {pkg{path: "domain/inbox", imports: []string{"net/http"}}, "barred"},
		"inbox on log/slog":        {pkg{path: "domain/inbox", imports: []string{"log/slog"}}, "barred"},
		"inbox on sql":             {pkg{path: "domain/inbox", imports: []string{"database/sql"}}, "barred"},
		"inbox on a look-alike":    {pkg{path: "domain/inbox", imports: []string{"logic"}}, ""},
		"ports on sql":             {pkg{path: "ports", imports: []string{"database/sql/driver"}}, "barred"},
		"storage on inbox":         {pkg{path: "ports/storage", imports: []string{module + "/domain/inbox"}}, ""},
		"suite in code":            {pkg{path: "adapters/memory", imports: []string{module + "/ports/porttest"}}, "porttest"},
		"store's suite in code":    {pkg{path: "adapters/sqlite_cgo", imports: []string{module + "/adapters/internal/sqlstore/sqltest"}}, "sqltest"},
		"faults in code":           {pkg{path: "adapters/internal/sqlstore", imports: []string{sqlx, module + "/adapters/internal/sqlstore/sqltest/faultdrv"}}, "faultdrv"},
		"suite in a suite":         {pkg{path: "adapters/internal/sqlstore/sqltest", imports: []string{module + "/ports/porttest"}}, ""},
		"store on a driver":        {pkg{path: "adapters/internal/sqlstore", imports: []string{sqlx, mattn}}, mattn},
		"store on a driver's part": {pkg{path: "adapters/internal/sqlstore", imports: []string{sqlx, ncruces + "/driver"}}, ncruces},
		"store without sqlx":       {pkg{path: "adapters/internal/sqlstore", imports: []string{"database/sql"}}, "no longer imports " + sqlx},
		"cgo on the other driver":  {pkg{path: "adapters/sqlite_cgo", imports: []string{ncruces + "/driver"}}, ncruces},
		"wasm on the other driver": {pkg{path: "adapters/sqlite_wasm", imports: []string{mattn}}, mattn},
		"wasm on its driver":       {pkg{path: "adapters/sqlite_wasm", imports: []string{ncruces + "/driver"}}, ""},
		"app on an adapter":        {pkg{path: "app", imports: []string{module + "/adapters/memory"}}, "adapters/memory"},
		"app on sql":               {pkg{path: "app", imports: []string{"database/sql"}}, "barred"},
		"cli on an adapter":        {pkg{path: "cmd/internal/cli", imports: []string{module + "/adapters/jq"}}, "adapters/jq"},
		"cli on YAML":              {pkg{path: "cmd/internal/cli", imports: []string{yaml}}, yaml},
		"agents on the inbox":      {pkg{path: "cmd/internal/cli/agentcmd", imports: []string{module + "/cmd/internal/cli/inboxcmd"}}, ""},
		"session on host":          {pkg{path: "cmd/internal/session", imports: []string{module + "/cmd/internal/host"}}, ""},
		"session on service":       {pkg{path: "cmd/internal/session", imports: []string{module + "/cmd/internal/service"}}, "barred"},
		"host on session":          {pkg{path: "cmd/internal/host", imports: []string{module + "/cmd/internal/session"}}, "barred"},
		"host on settings":         {pkg{path: "cmd/internal/host", imports: []string{module + "/cmd/internal/setup/settings"}}, "barred"},
		"session on settings":      {pkg{path: "cmd/internal/session", imports: []string{module + "/cmd/internal/setup/settings"}}, "barred"},
		"session on setup":         {pkg{path: "cmd/internal/session", imports: []string{module + "/cmd/internal/setup"}}, "barred"},
		"setup on cli":             {pkg{path: "cmd/internal/setup", imports: []string{module + "/cmd/internal/cli"}}, "barred"},
		"doctor on cobra":          {pkg{path: "cmd/internal/setup/doctor", imports: []string{cobra}}, "barred"},
		"settings on setup":        {pkg{path: "cmd/internal/setup/settings", imports: []string{module + "/cmd/internal/setup"}}, "barred"},
		"service on session":       {pkg{path: "cmd/internal/service", imports: []string{module + "/cmd/internal/session"}}, ""},
		"service on a front end":   {pkg{path: "cmd/internal/service", imports: []string{module + "/cmd/internal/cli"}}, "barred"},
		"front end on another":     {pkg{path: "cmd/internal/web", imports: []string{module + "/cmd/internal/webhooks"}}, "barred"},
		"lib on app":               {pkg{path: "internal/lib/home", imports: []string{module + "/app"}}, "barred"},
		"main on test code":        {pkg{path: "cmd/tundish", imports: []string{module + "/internal/test/metamorphic"}}, "barred"},
		"config on app":            {pkg{path: "adapters/config", imports: []string{module + "/app"}}, "imports"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			found := breaches([]pkg{test.pkg})
			switch {
			case test.want == "" && len(found) > 0:
				t.Errorf("found %q", found)
			case test.want != "" && (len(found) != 1 || !strings.Contains(found[0], test.want)):
				t.Errorf("found %q, want one that contains %q", found, test.want)
			}
		})
	}
}

func TestDriverLawCatches(t *testing.T) {
	caught(t, twofold([]binary{{name: "x.test", deps: []string{"os", mattn, ncruces + "/driver"}}}), "x.test")
	caught(t, twofold([]binary{{deps: []string{mattn}}, {deps: []string{ncruces, ncruces + "-wasm/v6"}}}))
}

func TestClockLawCatches(t *testing.T) {
	in := func(path, text string) []string { return clocked([]source{{path, "package p\n" + text}}) }
	caught(t, in("domain/inbox/a.go", `import "time"; var x = time.Now()`), "time.Now")
	caught(t, in("cmd/internal/domain/ci/a.go", `import "time"; var x = time.Now()`), "time.Now")
	caught(t, in("domain/inbox/a.go", `import clock "time"; var x = clock.Since`), "time.Since")
	caught(t, in("domain/inbox/a.go", `import "time"; var x = time.Unix(1, 0)`))
	caught(t, in("domain/inbox/a_test.go", `import "time"; var x = time.Now()`))
	caught(t, in("app/a.go", `import "time"; var x = time.Now()`))
	caught(t, in("domain/a.go", `)`), "expected")
}

func TestFileLawsCatch(t *testing.T) {
	caught(t, prying([]source{{"cmd/internal/web/a.go", "s.Sessions.Records.Closed()"}}), "cmd/internal/web/a.go")
	caught(t, prying([]source{{"cmd/internal/session/polling/a.go", "p.sessions.Records.Closed()"}}))
	caught(t, lost([]source{{"cmd/store_wasm.go", ""}}), "store_wasm.go")
	caught(t, lost([]source{{"cmd/store_js_test.go", ""}}), "store_js_test.go")
	caught(t, lost([]source{{"adapters/sqlite_wasm/open.go", ""}, {"cmd/store_nocgo.go", ""}}))
}

func TestRaceLawCatches(t *testing.T) {
	files := []source{{"app/a.go", "package p; func f() { go f() }"}, {"app/a_test.go", ""}}
	caught(t, unchecked(files, regexp.MustCompile("/ports$")), "app/a.go")
	caught(t, unchecked(files, regexp.MustCompile("/app$")))
	caught(t, unchecked(files[:1], regexp.MustCompile("/ports$")))
	files[0].text = "package p; func f() { s.work.Go(f) }"
	caught(t, unchecked(files, regexp.MustCompile("/ports$")), "app/a.go")
}

func TestModuleLawsCatch(t *testing.T) {
	caught(t, unreasoned([]string{"a/b", "c"}, "`c` is used for this"), "a/b")
}

// caught fails unless there are exactly these violations, each given by a part
// of its text.
func caught(t *testing.T, found []string, parts ...string) {
	t.Helper()
	if len(found) != len(parts) {
		t.Fatalf("found %q, want %d violations", found, len(parts))
	}
	for i, part := range parts {
		if !strings.Contains(found[i], part) {
			t.Errorf("found %q, want one that contains %q", found[i], part)
		}
	}
}
