package home

import (
	"os"
	"strings"

	"golang.org/x/sys/windows"
)

// This file does without os/user, which also looks up the user's display name. In a domain whose
// controller is out of reach, that takes seconds.

// Folder returns USERPROFILE, or else the profile folder of the account that runs this process (WIN-5).
func Folder() (string, error) {
	if folder := chooseProfile(os.Getenv("USERPROFILE"), accountProfile); folder != "" {
		return folder, nil
	}
	return chooseHome("")
}

// accountProfile returns the profile folder of the account that runs this process, or "" if it has none.
func accountProfile() string {
	token, err := windows.OpenCurrentProcessToken() //nolint:staticcheck // the pseudo token is not enough for the profile
	if err != nil {
		return ""
	}
	defer token.Close()
	folder, _ := token.GetUserProfileDirectory() // empty after an error
	return folder
}

// Login returns the user's login name without the domain, or "" if it is unknown.
func Login() string {
	const longestName = 1024 // more than a domain and a name can have together
	buffer, size := make([]uint16, longestName), uint32(longestName)
	if err := windows.GetUserNameEx(windows.NameSamCompatible, &buffer[0], &size); err != nil {
		return chooseLogin("")
	}
	name := windows.UTF16ToString(buffer)
	return chooseLogin(name[strings.LastIndexByte(name, '\\')+1:])
}
