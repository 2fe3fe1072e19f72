package platform

import "strings"

// macKind names a file system of macOS as Linux would. There, all that use FUSE have one type,
// and only a source such as ann@host:/folder shows sshfs.
func macKind(kind, source string) string {
	if !strings.HasPrefix(kind, "macfuse") && !strings.HasPrefix(kind, "osxfuse") {
		return kind
	}
	host, folder, remote := strings.Cut(source, ":")
	if strings.HasSuffix(kind, "sshfs") || remote && !strings.Contains(host, "/") && !strings.HasPrefix(folder, "//") {
		return "sshfs"
	}
	return kind
}
