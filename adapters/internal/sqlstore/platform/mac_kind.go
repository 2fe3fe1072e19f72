package platform

import "strings"

// macFSName converts a macOS file system type to the name that Linux would use. On macOS, all FUSE
// file systems have the same type, and only a source such as ann@host:/folder reveals sshfs.
func macFSName(kind, source string) string {
	if !strings.HasPrefix(kind, "macfuse") && !strings.HasPrefix(kind, "osxfuse") {
		return kind
	}
	host, folder, remote := strings.Cut(source, ":")
	isSSHAddress := remote && !strings.Contains(host, "/") && !strings.HasPrefix(folder, "//") // not a path or a URL
	if strings.HasSuffix(kind, "sshfs") || isSSHAddress {
		return "sshfs"
	}
	return kind
}
