package records

import (
	"context"
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
)

// Release 0.3.0 stored both in the file hosts, where a poll replaced the approval.
// Rules: WATCH-3.7, WATCH-3.8, STO-6.7
func TestApprovalsAndRealNamesDoNotReplaceEachOther(t *testing.T) {
	approved := map[string]string{"ghe.test": "", "git.test": "https://git.test/api/v3"}
	for name, c := range map[string]struct {
		released     string // the text of the file hosts
		wantApproved map[string]string
		wantNames    session.RealServers
	}{
		"no file":                 {"", nil, nil},
		"approvals":               {`{"ghe.test":"","git.test":"https://git.test/api/v3"}`, approved, nil},
		"real names":              {`{"work":"ghe.test"}`, nil, session.RealServers{"work": "ghe.test"}},
		"a name over an approval": {`{"ghe.test":"ghe.test","git.test":""}`, map[string]string{"git.test": ""}, session.RealServers{"ghe.test": "ghe.test"}},
	} {
		t.Run(name, func(t *testing.T) {
			store := Open(t.TempDir(), "mail.db")
			must := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			expect := func(when string, got, want any) {
				t.Helper()
				if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
					t.Errorf("%s: -want +got:\n%s", when, diff)
				}
			}
			must(store.WithLock(t.Context(), func(context.Context) error { return os.WriteFile(store.file("hosts"), []byte(c.released), 0o600) }))
			expect("at first", store.ApprovedServers(), c.wantApproved)
			expect("at first", store.RealServers(), c.wantNames)

			names := session.RealServers{"ghe.test": "ghe.test", "git.test": "git.test", "work": "ghe.test"}
			must(store.SaveRealServers(t.Context(), names))
			expect("after a poll", store.ApprovedServers(), c.wantApproved)

			must(store.ApproveServers(t.Context(), approved))
			expect("after init", store.ApprovedServers(), approved)
			expect("after init", store.RealServers(), names)
		})
	}
}
