package web

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/activetime"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// cookieLife is how long a browser stays signed in.
const cookieLife = 30 * 24 * time.Hour

// guard decides who may see the page. A browser signs in with a one-time code from a printed link,
// and gets a signed cookie in exchange (SEC-3).
type guard struct {
	key   []byte // signs the cookies
	now   func() time.Time
	mu    sync.Mutex
	codes []string // unused codes, the oldest first; guarded by mu
}

func newGuard(key []byte, now func() time.Time) *guard { return &guard{key: key, now: now} }

// loadOrCreateSecret returns the secret in a file, which it creates if needed. It fails if other
// users can read the file.
func loadOrCreateSecret(path string) ([]byte, error) {
	fail := func(err error) error {
		return &domain.Error{Code: domain.IO, Text: "the secret of this server cannot be stored in " + path, Err: err}
	}

	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, fail(err)
	}
	made, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err == nil {
		_, err = io.WriteString(made, rand.Text()+rand.Text()+"\n")
		err = errors.Join(err, made.Close())
	}
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return nil, fail(err)
	}

	key, info, err := readRegular(path)
	if err != nil {
		return nil, fail(err)
	}
	if len(key) < 52 || win.Shared(info.Mode()) {
		return nil, &domain.Error{Code: domain.IO, Text: "the secret of this server in " + path + " is incomplete, or others can read it", Remedy: "delete the file"}
	}
	return key, nil
}

// readRegular reads a regular file, and refuses a symbolic link. A sandboxed command may be able to
// write to the folder, and must not be able to replace a secret with a link to a file whose content
// it knows (SES-2).
func readRegular(path string) ([]byte, fs.FileInfo, error) {
	named, err := os.Lstat(path)
	if err != nil {
		return nil, nil, err
	}
	file, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, nil, err
	}
	defer file.Close()
	if opened, err := file.Stat(); err != nil || !named.Mode().IsRegular() || !os.SameFile(named, opened) {
		return nil, nil, errors.New("it is a link or a special file; delete it")
	}
	text, err := io.ReadAll(file)
	return text, named, err
}

// newSignInPath returns a URL path with a new one-time code. Only the ten newest codes stay valid.
func (g *guard) newSignInPath() string {
	code := rand.Text()
	g.mu.Lock()
	defer g.mu.Unlock()
	g.codes = append(g.codes, code)
	g.codes = g.codes[max(0, len(g.codes)-10):]
	return "/?code=" + code
}

// redeemCode reports whether a code is valid, and invalidates it.
func (g *guard) redeemCode(code string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	for i, known := range g.codes {
		if subtle.ConstantTimeCompare([]byte(known), []byte(code)) == 1 {
			g.codes = append(g.codes[:i:i], g.codes[i+1:]...)
			return true
		}
	}
	return false
}

// ticket returns a cookie's value: the Unix time at which it expires, and a signature of that.
func (g *guard) ticket(until int64) string {
	end := strconv.FormatInt(until, 10)
	mac := hmac.New(sha256.New, g.key)
	_, _ = io.WriteString(mac, "tundish web "+end)
	return end + "." + hex.EncodeToString(mac.Sum(nil))
}

func (g *guard) isValidTicket(ticket string) bool {
	end, _, _ := strings.Cut(ticket, ".")
	until, err := strconv.ParseInt(end, 10, 64)
	return err == nil && until > g.now().Unix() && hmac.Equal([]byte(ticket), []byte(g.ticket(until)))
}

func (g *guard) newCookie(host string) *http.Cookie {
	_, port, err := net.SplitHostPort(host) // browsers send a cookie to all ports of a host
	if err != nil {
		port = "80"
	}
	return &http.Cookie{
		Name: "tundish-" + port, Value: g.ticket(g.now().Add(cookieLife).Unix()), Path: "/", MaxAge: int(cookieLife / time.Second),
		HttpOnly: true, SameSite: http.SameSiteStrictMode,
	}
}

// authenticated passes on only the requests with a valid cookie. It exchanges a sign-in code for
// such a cookie.
func (s *server) authenticated(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !isFromOwnUser(r) {
			http.Error(w, "this page belongs to another user of this machine", http.StatusForbidden)
			return
		}

		cookie := s.guard.newCookie(r.Host)
		isSignedIn := false
		if sent, err := r.Cookie(cookie.Name); err == nil {
			isSignedIn = s.guard.isValidTicket(sent.Value)
		}

		code := r.URL.Query().Get("code")
		followsLink := code != "" && r.Method == http.MethodGet
		isCodeValid := followsLink && s.guard.redeemCode(code) // this uses the code up
		switch {
		case isCodeValid, followsLink && isSignedIn:
			http.SetCookie(w, cookie)
			http.Redirect(w, r, "/", http.StatusSeeOther)
		case isSignedIn:
			next.ServeHTTP(w, r)
		default:
			s.render(w, http.StatusForbidden, "locked", page{Title: "Locked", Data: code != "", Command: s.Command("web")})
		}
	})
}

// joinRunningServer is called when the port is in use. It asks the server on that port for a
// sign-in link, and passes the link to s.Ready. It returns portErr if that server is not this
// user's tundish web, and another error if the server has a different person, database or read-only
// mode.
func (s *server) joinRunningServer(ctx context.Context, portErr error) error {
	ctx, cancel := activetime.WithTimeout(ctx, 2*time.Second)
	defer cancel()

	base := "http://" + s.Listen
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, base+"/address", nil)
	if err != nil {
		return portErr
	}
	request.AddCookie(s.guard.newCookie(s.Listen))

	client := http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	response, err := client.Do(request)
	if err != nil {
		return portErr
	}
	defer func() { _ = response.Body.Close() }()

	text, err := io.ReadAll(io.LimitReader(response.Body, 10_000))
	if err != nil {
		return portErr
	}

	signInPath, shown, ok := strings.Cut(string(text), "\n")
	isOurServer := ok && response.StatusCode == http.StatusOK && strings.HasPrefix(signInPath, "/?code=")
	switch {
	case !isOurServer:
		return portErr
	case shown != s.description():
		return &domain.Error{
			Code: domain.IO, Text: s.Listen + " has another page, " + domain.Shorten(domain.Escape(shown)), Remedy: "name another port with --listen",
		}
	}

	if response.Header.Get(versionHeader) != s.Version {
		s.Note("%s is still served by another version of tundish, and this is %s; restart that tundish web", s.Listen, s.Version)
	}
	s.Ready(base + signInPath)
	return nil
}
