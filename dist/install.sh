#!/bin/sh
# Installs tundish from a release's archive, without root:
#
#	sh install.sh [FROM [TO]]
#
# FROM is the folder or the address (https://…) that has the archives and SHA256SUMS. If it is
# left out, it is the folder of this script, or the latest release if they are not there. TO is
# ~/.local if it is left out.
set -eu

latest=https://github.com/tundish-go/tundish/releases/latest/download
here=$(dirname "$0")
[ -f "$0" ] && [ -f "$here/SHA256SUMS" ] || here=$latest # $0 is sh after curl
from=${1:-$here}
to=${2:-$HOME/.local}

fail() {
	echo "install.sh: $1" >&2
	exit 1
}

# get NAME copies a file of the release to the temporary folder.
get() {
	case $from in
	*://*)
		if command -v curl >/dev/null; then
			curl -fsSL -o "$tmp/$1" "$from/$1"
		else
			wget -q -O "$tmp/$1" "$from/$1"
		fi
		;;
	*) cp "$from/$1" "$tmp/$1" ;;
	esac || fail "$from has no $1"
}

sum() {
	if command -v sha256sum >/dev/null; then sha256sum "$1"; else shasum -a 256 "$1"; fi | cut -d ' ' -f 1
}

case $(uname -s) in
Linux) os=linux ;;
Darwin) os=darwin ;;
MINGW* | MSYS* | CYGWIN*) fail 'on Windows, unpack the zip file into a folder on your PATH' ;;
*) fail "there is no archive for $(uname -s); build from source" ;;
esac
case $(uname -m) in
x86_64 | amd64) arch=amd64 ;;
aarch64 | arm64) arch=arm64 ;;
*) fail "there is no archive for $(uname -m); build from source" ;;
esac

# put FILE PATH replaces a file at once, even while the old program runs.
put() {
	mkdir -p "$(dirname "$to/$2")"
	cp "$1" "$to/$2.new"
	mv -f "$to/$2.new" "$to/$2"
}

# The shell reads all of this before it runs anything. So nothing is installed if curl gives it
# only a part of the script.
{
	tmp=$(mktemp -d)
	trap 'rm -rf "$tmp"' EXIT
	trap 'exit 1' HUP INT TERM
	get SHA256SUMS
	archive=$(sed -n "s/^[0-9a-f]*  \(tundish-.*-$os-$arch\.tar\.gz\)$/\1/p" "$tmp/SHA256SUMS")
	[ -n "$archive" ] || fail "$from/SHA256SUMS has no archive for $os-$arch"
	get "$archive"
	grep -qxF "$(sum "$tmp/$archive")  $archive" "$tmp/SHA256SUMS" ||
		fail "$archive does not have the sum that SHA256SUMS has; nothing was installed"
	tar -xzf "$tmp/$archive" -C "$tmp"
	new=$tmp/${archive%.tar.gz}

	# tundish comes last: it never finds an older tundish-net beside it.
	put "$new/tundish-net" bin/tundish-net
	put "$new/tundish" bin/tundish
	for page in "$new"/man/*; do put "$page" "share/man/man1/${page##*/}"; done
	put "$new/completions/tundish.bash" share/bash-completion/completions/tundish
	put "$new/completions/tundish.zsh" share/zsh/site-functions/_tundish
	put "$new/completions/tundish.fish" share/fish/vendor_completions.d/tundish.fish
	(cd "$new" && find .claude-plugin plugins -type f) | while read -r file; do put "$new/$file" "share/tundish/$file"; done

	echo "$archive has the right sum."
	echo "Installed tundish and tundish-net in $to/bin, and manual pages, completions and the plugin in $to/share."
	case ":$PATH:" in
	*":$to/bin:"*) ;;
	*) echo "Add $to/bin to your PATH." ;;
	esac
}
