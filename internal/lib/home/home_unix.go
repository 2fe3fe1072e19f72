//go:build unix && !darwin

package home

import (
	"bufio"
	"io"
	"os"
	"strconv"
	"strings"
)

// Folder returns the user's home folder from /etc/passwd, so that a hook with a reduced environment
// finds the same files as its user. It falls back to HOME if the entry or its folder is missing
// (CFG-1). It parses the file itself, because os/user gives different results in builds with and
// without cgo.
func Folder() (string, error) {
	_, home := currentUserEntry()
	return chooseHome(home)
}

// Login returns the user's login name from the passwd database, or from the environment
// if there is no entry for the user. It returns "" if neither has one.
func Login() string {
	login, _ := currentUserEntry()
	return chooseLogin(login)
}

func currentUserEntry() (login, home string) {
	file, err := Open("/etc/passwd")
	if err != nil {
		return "", ""
	}
	defer file.Close()
	return passwdEntry(file, os.Getuid())
}

// passwdEntry finds the login name and the home folder of uid in a passwd file. Both are
// empty if there is no entry.
func passwdEntry(passwd io.Reader, uid int) (login, home string) {
	want := strconv.Itoa(uid)
	lines := bufio.NewScanner(passwd)
	for lines.Scan() {
		fields := strings.Split(lines.Text(), ":")
		isEntry := len(fields) >= 6 && fields[0] != "" && fields[0][0] != '#'
		if isEntry && fields[2] == want {
			return fields[0], fields[5]
		}
	}
	return "", ""
}
