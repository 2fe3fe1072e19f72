// Package receivers builds the deliverers, verifiers and ledgers named in the outbox's routes, and reads their
// credentials from the environment. It implements routes.Receivers, and is a separate package because it links in HTTP
// support.
//
// This package is not covered by the guides and may change in any release.
package receivers

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"github.com/tundish-go/tundish/adapters/config/routes"
	deliverexec "github.com/tundish-go/tundish/adapters/deliver_exec"
	deliverhttp "github.com/tundish-go/tundish/adapters/deliver_http"
	deliverinbox "github.com/tundish-go/tundish/adapters/deliver_inbox"
	deliveropencode "github.com/tundish-go/tundish/adapters/deliver_opencode"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/stdio"
	"github.com/tundish-go/tundish/internal/lib/win"
	"github.com/tundish-go/tundish/internal/lib/workdir"
	"github.com/tundish-go/tundish/ports/delivery"
)

// These environment variables hold the credentials. The last two are the ones that an opencode
// server reads itself.
const (
	varToken     = "TUNDISH_DELIVER_TOKEN"
	varTokenFile = "TUNDISH_DELIVER_TOKEN_FILE"
	varUser      = "OPENCODE_SERVER_USERNAME"
	varPassword  = "OPENCODE_SERVER_PASSWORD"
)

// receivers implements [routes.Receivers] with the adapters.
type receivers struct {
	lookupEnv func(name string) (value string, found bool)
	local     routes.Local
	folder    workdir.Folder // for a relative path of the token's file
}

// New returns the receivers that are available to this process.
func New(local routes.Local) routes.Receivers {
	return receivers{lookupEnv: os.LookupEnv, local: local, folder: workdir.Current()}
}

// Check implements [routes.Receivers].
func (r receivers) Check(form, rest string) (warning string, err error) {
	switch form {
	case routes.FormExec:
		return checkProgram(rest, win.Is), nil
	case routes.FormHTTP:
		_, err = r.token()
	case routes.FormOpencode:
		_, _, err = r.login()
	case routes.FormMail:
		err = checkSender(r.local.Sender)
	}
	return "", err
}

// checkProgram returns a warning if the program of a command cannot be run. Otherwise it returns "".
// It splits the command as the deliverer does.
func checkProgram(command string, allowQuotes bool) (warning string) {
	program, words := "", win.SplitCommand(command, allowQuotes)
	if len(words) > 0 {
		program = words[0]
	}
	if _, err := exec.LookPath(program); err != nil {
		return fmt.Sprintf("the program %q cannot be run now: %v", domain.Shorten(program), errors.Unwrap(err))
	}
	return ""
}

// Deliverer implements [routes.Receivers].
func (r receivers) Deliverer(form, rest string) (delivery.Deliverer, error) {
	switch form {
	case routes.FormExec:
		made, err := deliverexec.New(rest)
		if err != nil {
			return nil, err
		}
		return made, nil
	case routes.FormHTTP:
		made, err := deliverhttp.New(rest, deliverhttp.Options{Token: r.token})
		if err != nil {
			return nil, err
		}
		return made, nil
	case routes.FormOpencode:
		made, err := deliveropencode.New(rest, deliveropencode.Options{Login: r.login})
		if err != nil {
			return nil, err
		}
		return made, nil
	case routes.FormInbox:
		publish := func(ctx context.Context, m deliverinbox.Message) error {
			_, err := r.local.Inbox.Publish(ctx, app.Message{Queue: m.Queue, Key: &m.Key, Payload: m.Payload, Dedupe: m.Dedupe})
			return err
		}
		made, err := deliverinbox.New(rest, publish)
		if err != nil {
			return nil, err
		}
		return made, nil
	case routes.FormMail:
		return mailDeliverer{r.local}, nil
	}
	return nil, fmt.Errorf("nothing delivers by %q", form)
}

// Verifier implements [routes.Receivers].
func (r receivers) Verifier(form, rest, kind string) (delivery.Verifier, error) {
	switch form {
	case routes.FormExec:
		made, err := deliverexec.NewVerifier(kind, rest)
		if err != nil {
			return nil, err
		}
		return made, nil
	case routes.FormOpencode:
		made, err := deliveropencode.NewVerifier(rest, deliveropencode.Options{Login: r.login})
		if err != nil {
			return nil, err
		}
		return made, nil
	}
	return nil, fmt.Errorf("nothing verifies by %q", form)
}

// Ledger implements [routes.Receivers].
func (receivers) Ledger(rest string) (delivery.LedgerProbe, error) {
	return deliverexec.NewLedger(rest)
}

// maxTokenBytes is the size limit of the token's file.
const maxTokenBytes = 64 << 10

// token returns the bearer token from the environment or from its file, or "" if neither variable
// is set. It is called for each send, so that a rotated file takes effect.
func (r receivers) token() (string, error) {
	if token, found := r.lookupEnv(varToken); found {
		if token = strings.TrimSpace(token); token == "" {
			return "", tokenError("put the token into it, or unset it", varToken+" is set and empty", nil)
		}
		return token, nil
	}

	path, found := r.lookupEnv(varTokenFile)
	switch {
	case !found:
		return "", nil
	case path == "":
		return "", tokenError("name the token's file in it, or unset it", varTokenFile+" is set and empty", nil)
	}

	token, err := stdio.ReadSecret(r.folder.Resolve(path), maxTokenBytes)
	if err != nil {
		return "", tokenError("", "the file of "+varTokenFile+" cannot be read", err)
	}
	if token == "" {
		return "", tokenError("write the token into it, or unset the variable", "the file of "+varTokenFile+" is empty", nil)
	}
	return token, nil
}

func tokenError(remedy, text string, err error) error {
	return &domain.Error{Code: domain.Invalid, Text: text, Err: err, Remedy: remedy}
}

// login returns the user and the password for an opencode server. Without opencode's own password
// variable, the token serves as the password.
func (r receivers) login() (user, password string, err error) {
	if password, _ = r.lookupEnv(varPassword); password == "" {
		password, err = r.token()
	}
	user, _ = r.lookupEnv(varUser)
	return user, password, err
}
