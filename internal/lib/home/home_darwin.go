package home

import "os/user"

// Folder returns the home folder from the system's user database, or HOME if the entry or
// its folder is missing (CFG-1).
func Folder() (string, error) {
	u, err := user.Current()
	if err != nil {
		return chooseHome("")
	}
	return chooseHome(u.HomeDir)
}

// Login returns the user's login name from the system's user database, or from the
// environment if there is no entry for the user. It returns "" if neither has one.
func Login() string {
	u, err := user.Current()
	if err != nil {
		return chooseLogin("")
	}
	return chooseLogin(u.Username)
}
