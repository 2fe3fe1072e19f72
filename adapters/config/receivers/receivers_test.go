package receivers

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/config/routes"
	"github.com/tundish-go/tundish/domain"
)

// OUT-15: secrets come from the environment, or from a file that is read again for
// each send.
func TestSecretsComeFromTheEnvironmentOrAFile(t *testing.T) {
	env := map[string]string{}
	r := receivers{lookupEnv: func(name string) (string, bool) { value, found := env[name]; return value, found }}
	want := func(token, user, password string) {
		t.Helper()
		if got, err := r.token(); err != nil || got != token {
			t.Errorf("the token is %q, %v; want %q", got, err, token)
		}
		if u, p, err := r.login(); err != nil || u != user || p != password {
			t.Errorf("the login is %q, %q, %v; want %q, %q", u, p, err, user, password)
		}
	}
	want("", "", "")
	path := filepath.Join(t.TempDir(), "token")
	env[varTokenFile] = path
	if _, err := r.token(); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing file gives %v", err)
	}
	for _, token := range []string{"one", "two"} {
		if err := os.WriteFile(path, []byte(token+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		want(token, "", token)
	}
	env[varToken], env[varUser] = " three\n", "ann"
	want("three", "ann", "three")
	env[varPassword] = "four"
	want("three", "ann", "four")
	delete(env, varToken)
	if err := os.WriteFile(path, []byte(strings.Repeat("secret", maxTokenBytes)), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := r.token(); err == nil || strings.Contains(err.Error(), "secret") {
		t.Errorf("a huge file gives %v", err)
	}
}

// OUT-15, OUT-16: every form makes its kind, and a verifier judges that kind only.
// Rules: OUT-16.5
func TestEachFormMakesItsKindOfReceiver(t *testing.T) {
	r := receivers{lookupEnv: func(string) (string, bool) { return "", false }}
	for form, rest := range map[string]string{
		routes.FormExec: "cat", routes.FormHTTP: "https://localhost/", routes.FormOpencode: "http://localhost:1", routes.FormInbox: "q",
	} {
		made, err := r.Deliverer(form, rest)
		if err != nil || made.Kind() != form {
			t.Errorf("%s:%s makes %v, %v", form, rest, made, err)
		}
	}
	for form, bad := range map[string]string{
		routes.FormExec: "a\x00b", routes.FormHTTP: "http://u:p@h/", routes.FormOpencode: "http://h/?q", routes.FormInbox: "a\nb", "smtp": "x",
	} {
		if made, err := r.Deliverer(form, bad); err == nil || made != nil {
			t.Errorf("%s:%s makes %v, %v", form, bad, made, err)
		}
		if made, err := r.Verifier(form, bad, "exec"); err == nil || made != nil {
			t.Errorf("%s:%s makes the verifier %v, %v", form, bad, made, err)
		}
	}
	if v, err := r.Verifier(routes.FormExec, "cat", "http"); err != nil || v.Kind() != "http" {
		t.Errorf("a program verifies %v, %v", v, err)
	}
	if v, err := r.Verifier(routes.FormOpencode, "http://localhost:1", "exec"); err != nil || v.Kind() != "opencode" {
		t.Errorf("opencode verifies %v, %v", v, err)
	}
	if probe, err := r.Ledger(" "); err == nil || probe != nil {
		t.Errorf("an empty ledger gives %v", err)
	}
}

// OUT-15, OUT-16: a token that is empty, or whose file cannot be read, is refused
// before a worker begins, and the error names the variable; a program that is not
// there is a warning.
// Rules: OUT-16.8
func TestBadTokenIsRefusedAndMissingProgramWarns(t *testing.T) {
	empty := filepath.Join(t.TempDir(), "empty")
	if err := os.WriteFile(empty, []byte(" \n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ name, value, want string }{
		{varToken, "", varToken + " is set and empty"},
		{varToken, " \n", varToken + " is set and empty"},
		{varTokenFile, "", varTokenFile + " is set and empty"},
		{varTokenFile, empty, "the file of " + varTokenFile + " is empty"},
		{varTokenFile, empty + "-not", "the file of " + varTokenFile + " cannot be read: open "},
		{varToken, "secret", ""},
		{"", "", ""},
	} {
		r := receivers{lookupEnv: func(name string) (string, bool) {
			if name != test.name {
				return "", false
			}
			return test.value, true
		}}
		for form, rest := range map[string]string{routes.FormHTTP: "http://localhost/", routes.FormOpencode: "http://localhost:1"} {
			warning, err := r.Check(form, rest)
			if warning != "" || (err == nil) != (test.want == "") || err != nil && (!strings.HasPrefix(err.Error(), test.want) || domain.CodeOf(err) != domain.Invalid) {
				t.Errorf("%s with %s=%q: %q, %v", form, test.name, test.value, warning, err)
			}
		}
		if warning, err := r.Check(routes.FormInbox, "q"); warning != "" || err != nil {
			t.Errorf("a queue needs no token: %q, %v", warning, err)
		}
	}
	var r receivers
	for rest, want := range map[string]string{
		" sh  -c x": "", "no-such-program x": `the program "no-such-program" cannot be run now: `, empty: "cannot be run now: ",
	} {
		warning, err := r.Check(routes.FormExec, rest)
		if err != nil || (warning == "") != (want == "") || !strings.Contains(warning, want) {
			t.Errorf("exec:%s: %q, %v", rest, warning, err)
		}
	}
}

// Rules: WIN-4.1, OUT-16.8
func TestAQuotedProgramWithSpacesInItsPathIsFound(t *testing.T) {
	program := filepath.Join(t.TempDir(), "send prompt.exe")
	if err := os.WriteFile(program, nil, 0o700); err != nil {
		t.Fatal(err)
	}
	if warning := checkProgram(`"`+program+`" --now`, true); warning != "" {
		t.Errorf("a program that exists causes the warning %q", warning)
	}
	if warning := checkProgram(`"no such program" --now`, true); !strings.Contains(warning, `"no such program" cannot be run`) {
		t.Errorf("the warning %q does not name the missing program", warning)
	}
}
