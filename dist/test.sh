#!/bin/sh
# Installs each package of bin/dist from its file, each in a fresh place, and does with it
# what the README shows. What can't be tested here is named, and counts as skipped.
# Nothing is fetched, except the packages of the fresh Debian.
set -eu

dist=$(cd bin/dist && pwd)
tmp=$(mktemp -d)
server=
trap 'rm -rf "$tmp"; [ -z "$server" ] || kill "$server"' EXIT
chmod 755 "$tmp"
arch=$(go env GOHOSTARCH)
export HOME="$tmp"
machine=$(uname -m | sed s/arm64/aarch64/)
export UV_OFFLINE=1 UV_CACHE_DIR="$tmp/uv" npm_config_offline=true npm_config_cache="$tmp/npm" npm_config_update_notifier=false

passed=0 skipped=0
pass() {
	echo "ok    $1"
	passed=$((passed + 1))
}
skip() {
	echo "skip  $1"
	skipped=$((skipped + 1))
}
fail() {
	echo "FAIL  $1" >&2
	exit 1
}
have() { command -v "$1" >/dev/null; }
built() { grep -qF -- "-$1." "$dist/SHA256SUMS"; } # PLATFORMS may have left it out

# refuses TEXT COMMAND... fails unless the command fails and says the text.
refuses() {
	text=$1
	shift
	if "$@" >"$tmp/refused" 2>&1; then fail "$* does not fail"; fi
	grep -qF "$text" "$tmp/refused" || fail "$* says: $(cat "$tmp/refused")"
}

(cd "$dist" && sha256sum --check --quiet SHA256SUMS)
pass 'SHA256SUMS'

# ---- install.sh: from a folder and a server, with each shell, with wget alone, without root

sh "$dist/install.sh" "$dist" "$tmp/folder" >/dev/null
sh dist/tour.sh "$tmp/folder/bin/tundish" "$tmp/folder/bin/tundish"
pass 'install.sh, from a folder'

if have python3 && have curl; then
	python3 -u -m http.server --bind 127.0.0.1 --directory "$dist" 0 >"$tmp/server" 2>&1 &
	server=$!
	until address=$(grep -o 'http://[0-9.:]*' "$tmp/server"); do kill -0 "$server"; done

	# A PATH with a folder that has everything that install.sh needs, but not curl.
	mkdir "$tmp/tools"
	for tool in cat cp cut dirname find grep mkdir mktemp mv rm sed sha256sum tar gzip uname wget; do
		ln -s "$(command -v $tool)" "$tmp/tools/$tool"
	done
	for shell in dash 'busybox sh' bash; do
		have "${shell%% *}" || { skip "install.sh with $shell, which is missing" && continue; }
		curl -fsSL "$address/install.sh" | $shell -s "$address" "$tmp/$shell" >/dev/null
		"$tmp/$shell/bin/tundish" version >/dev/null
		pass "install.sh with $shell, from a server"
	done
	PATH=$tmp/tools /bin/sh "$dist/install.sh" "$address" "$tmp/wget" >/dev/null
	"$tmp/wget/bin/tundish" version >/dev/null
	pass 'install.sh with wget, without curl'
else
	skip 'install.sh from a server: python3 or curl is missing'
fi

if [ "$(id -u)" = 0 ] && have setpriv; then
	install -d -o 65534 "$tmp/nobody"
	HOME=$tmp/nobody setpriv --reuid 65534 --clear-groups sh "$dist/install.sh" "$dist" >/dev/null
	"$tmp/nobody/.local/bin/tundish" version >/dev/null
	pass 'install.sh without root'
fi

cp -R "$dist" "$tmp/damaged"
for archive in "$tmp"/damaged/*.tar.gz; do echo >>"$archive"; done
refuses 'does not have the sum' sh "$tmp/damaged/install.sh" "$tmp/damaged" "$tmp/none"
[ ! -e "$tmp/none" ] || fail 'install.sh has installed a damaged archive'
rm -rf "$tmp/damaged"
pass 'install.sh refuses a damaged archive'

# As curl | sh does it: the script comes from a pipe, and may be cut off.
for size in $(seq 500 250 "$(wc -c <"$dist/install.sh")") "$(($(wc -c <"$dist/install.sh") - 2))"; do
	head -c "$size" "$dist/install.sh" | sh -s "$dist" "$tmp/cut" >/dev/null 2>&1 || true
	[ ! -e "$tmp/cut" ] || fail "install.sh installs something if only $size bytes of it arrive"
done
mkdir "$tmp/away"
printf '#!/bin/sh\nexit 6\n' >"$tmp/away/curl"
chmod +x "$tmp/away/curl"
echo '00  another.iso' >"$tmp/away/SHA256SUMS"
refuses 'releases/latest/download has no SHA256SUMS' \
	sh -c 'cd "$1" && PATH=$1:$PATH sh -s <"$2"' - "$tmp/away" "$dist/install.sh"
pass 'install.sh from a pipe'

# ---- deb and rpm

if [ "$(id -u)" = 0 ] && have debootstrap; then
	debootstrap --variant=minbase stable "$tmp/debian" >/dev/null
	cp "$dist"/*_"$arch".deb dist/tour.sh "$tmp/debian/root/"
	unshare --fork --pid --mount-proc="$tmp/debian/proc" chroot "$tmp/debian" \
		sh -c 'dpkg -i /root/*.deb >/dev/null && sh /root/tour.sh tundish /usr/bin/tundish'
	pass 'deb, in a fresh Debian'
else
	skip 'deb: it needs root and debootstrap'
fi
if have rpm; then
	mkdir "$tmp/rpm"
	rpm --root "$tmp/rpm" --install "$dist"/*."$machine".rpm
	sh dist/tour.sh "$tmp/rpm/usr/bin/tundish" "$tmp/rpm/usr/bin/tundish"
	pass 'rpm, in an empty root'
else
	skip 'rpm: rpm is missing'
fi

# ---- wheel

wheel=$(ls "$dist"/*linux*_"$machine".whl)
if have python3; then
	python3 -m venv "$tmp/venv"
	"$tmp/venv/bin/pip" install --quiet --no-index --disable-pip-version-check "$wheel"
	sh dist/tour.sh "$tmp/venv/bin/tundish-go" "$tmp/venv/bin/tundish"
	"$tmp/venv/bin/python" -c "import tundish; tundish.open('$tmp/python.db').publish('ci', {'ok': True})"
	pass 'wheel, with pip'
else
	skip 'wheel, with pip: python3 is missing'
fi
if have uv; then
	export UV_TOOL_DIR="$tmp/uv-tools" UV_TOOL_BIN_DIR="$tmp/uv-bin"
	refuses 'uv tool install' uvx --from "$wheel" tundish-go init claude-code --as fixer --print
	uv tool install --quiet "$wheel" 2>/dev/null
	sh dist/tour.sh "$tmp/uv-bin/tundish" "$tmp/uv-tools/tundish-go/bin/tundish"
	pass 'wheel, with uv; init refuses the cache of uvx'
else
	skip 'wheel, with uv: uv is missing'
fi

# ---- npm

if have npm; then
	node=$(node -p 'process.platform + "-" + process.arch')
	main=$(ls "$dist"/tundish-go-[0-9]*.tgz)
	program=$(ls "$dist"/tundish-go-"$node"-*.tgz)
	npm install --silent --global --prefix "$tmp/global" "$program"
	sh dist/tour.sh "$tmp/global/bin/tundish-go" "$tmp/global/lib/node_modules/tundish-go-$node/tundish"
	pass 'npm, the package of a platform'

	# A registry would have both. So that nothing is fetched, both come from files here.
	npm install --silent --prefix "$tmp/local" "$main" "$program"
	modules=$tmp/local/node_modules
	sh dist/tour.sh "$modules/tundish-go/start.js" "$modules/tundish-go-$node/tundish"
	refuses 'npm install -g' npx --yes --package "$program" tundish-go init claude-code --as fixer --print
	pass 'npm, the package that chooses; init refuses the cache of npx'
else
	skip 'npm: npm is missing'
fi

# ---- other platforms

if ! built linux-arm64; then
	skip 'programs for linux-arm64: they were not built'
elif [ "$arch" = amd64 ] && have qemu-aarch64-static; then
	mkdir "$tmp/arm64"
	tar -xzf "$dist"/tundish-*-linux-arm64.tar.gz -C "$tmp/arm64" --strip-components 1
	# What is started by its path needs a script, also where tundish starts tundish-net.
	mv "$tmp/arm64/tundish-net" "$tmp/arm64/net"
	for program in start:tundish tundish-net:net; do
		printf '#!/bin/sh\nexec qemu-aarch64-static %s "$@"\n' "$tmp/arm64/${program#*:}" >"$tmp/arm64/${program%:*}"
		chmod +x "$tmp/arm64/${program%:*}"
	done
	sh dist/tour.sh "$tmp/arm64/start" "$tmp/arm64/tundish"
	pass 'programs for linux-arm64, emulated'
else
	skip 'programs for linux-arm64: qemu-aarch64-static is missing'
fi
if built darwin-arm64 && have python3; then
	tar -xzf "$dist"/tundish-*-darwin-arm64.tar.gz -C "$tmp"
	python3 dist/signed.py "$tmp"/tundish-*-darwin-arm64/tundish*
	pass 'programs for macOS are signed'
fi
skip 'programs for macOS: they run on a Mac only'

# The program of each package for Windows must find the second one.
if ! built windows-amd64; then
	skip 'packages for Windows: they were not built'
elif have "${WINE:=wine}" && have python3; then
	mkdir "$tmp/windows"
	python3 -m zipfile --extract "$dist"/*-windows-amd64.zip "$tmp/windows"
	python3 -m zipfile --extract "$dist"/*-win_amd64.whl "$tmp/windows"
	tar -xzf "$dist"/tundish-go-win32-x64-*.tgz -C "$tmp/windows"
	for folder in "$tmp"/windows/tundish-* "$tmp"/windows/*.data/scripts "$tmp/windows/package"; do
		echo '{"jsonrpc":"2.0","id":1,"method":"publish","params":{"queue":"ci","payload":1}}' |
			(cd "$folder" && "$WINE" ./tundish.exe --db t.db rpc) | grep -q '"result"' || fail "$folder/tundish.exe does not publish"
	done
	pass 'zip, wheel and npm package for Windows, unpacked and run under Wine'
else
	skip 'packages for Windows: wine or python3 is missing'
fi

echo "$passed passed, 0 failed, $skipped skipped"
