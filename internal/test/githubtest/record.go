package githubtest

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
)

// recordVariable names a folder for exchanges, which `make github` checks afterwards.
const recordVariable = "TUNDISH_GITHUB_RECORD"

// exchange is a request and its answer.
type exchange struct {
	Client, Method, Path, Query string
	Status                      int
	Type, Body                  string
}

// record keeps one exchange of each form: those that differ only in ids and times share a file.
func (s *Server) record(q request, a answer) {
	if s.recordDir == "" || a.status == http.StatusNotModified {
		return
	}
	e := exchange{q.UserAgent(), q.Method, q.path, q.URL.RawQuery, a.status, a.header.Get("Content-Type"), a.body}
	form := strings.FieldsFunc(fmt.Sprint(e), func(r rune) bool { return '0' <= r && r <= '9' || 'a' <= r && r <= 'f' })
	name := fmt.Sprintf("%d-%x.json", os.Getpid(), sha256.Sum256([]byte(strings.Join(form, ""))))
	file, err := os.OpenFile(filepath.Join(s.recordDir, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err == nil {
		defer file.Close()
		_, err = file.WriteString(ok(e).body)
	}
	if err != nil && !os.IsExist(err) {
		panic(err)
	}
}
