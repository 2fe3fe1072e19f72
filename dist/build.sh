#!/bin/sh
# Builds the packages of a release into bin/dist. make dist calls it, with MAKE, VERSION
# and PLATFORMS.
#
# The same commit gives the same bytes: all times are those of the commit, and the
# entries of an archive are sorted and belong to root. It needs GNU tar.
set -eu
[ "$(uname)" = Linux ] || { echo "make dist needs GNU tools: run it on Linux, which builds the packages for macOS and Windows too"; exit 1; }

top=$PWD out=bin/dist work=bin/release nfpm=bin/tools/nfpm python=bin/tools/python/bin/python
for tool in $nfpm $python; do
	[ -x "$tool" ] || { echo "$tool is missing: run make dist-tools once"; exit 1; }
done
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct)}
export SOURCE_DATE_EPOCH
umask 022

rm -rf "$out" "$work"
mkdir -p "$out" "$work/doc/man" "$work/doc/completions"

# pack FOLDER NAME FILE writes the folder to a .tar.gz, under another name.
pack() {
	tar --create --directory "$1" --transform "s,^\.,$2," --sort=name --format=ustar --mtime "@$SOURCE_DATE_EPOCH" \
		--owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX . | gzip -n >"$3"
}

# static COMPILER reports whether it links programs that need no C library.
static() { printf 'int main(void) { return 0; }\n' | "$1" -static -x c -o /dev/null - 2>/dev/null; }

# Programs for Linux have SQLite in C, because they start sooner, and run with any C library.
# Those for macOS and Windows, and for Linux where the compiler is missing, have SQLite in Go.
missing=
for platform in $PLATFORMS; do
	os=${platform%-*} arch=${platform#*-} cgo=0 cc=$(go env CC)
	if [ "$platform" != "$(go env GOHOSTOS)-$(go env GOHOSTARCH)" ]; then
		case $arch in amd64) cc=x86_64-linux-gnu-gcc ;; arm64) cc=aarch64-linux-gnu-gcc ;; esac
	fi
	[ "$os" != linux ] || if static "$cc"; then cgo=1; else missing="$missing $cc"; fi
	GOOS=$os GOARCH=$arch CGO_ENABLED=$cgo CC=$cc $MAKE --no-print-directory build BIN="$work/$platform"
done

# What all packages have besides the programs.
bin/tundish gen-man "$work/doc/man"
for shell in bash zsh fish; do
	bin/tundish gen-completions $shell >"$work/doc/completions/tundish.$shell"
done
cp -R LICENSE .claude-plugin plugins "$work/doc/"
sh dist/modules.sh "$VERSION" "$work"/*/tundish "$work"/*/tundish-net >"$work/doc/THIRD-PARTY-LICENSES" \
	3>"$out/tundish-$VERSION.cdx.json"

cp -R python "$work/python"
cp "$work/doc/LICENSE" "$work/doc/THIRD-PARTY-LICENSES" "$work/python/"

for platform in $PLATFORMS; do
	# What Python and npm call it. Programs for Linux run with any C library.
	case $platform in
	linux-amd64) tag=manylinux_2_17_x86_64.musllinux_1_1_x86_64 node=linux-x64 ;;
	linux-arm64) tag=manylinux_2_17_aarch64.musllinux_1_1_aarch64 node=linux-arm64 ;;
	darwin-amd64) tag=macosx_12_0_x86_64 node=darwin-x64 ;;
	darwin-arm64) tag=macosx_12_0_arm64 node=darwin-arm64 ;;
	windows-amd64) tag=win_amd64 node=win32-x64 ;;
	esac
	case $platform in windows-*) exe=.exe ;; *) exe= ;; esac
	if [ -n "$exe" ]; then
		mv "$work/$platform/tundish" "$work/$platform/tundish.exe"
		mv "$work/$platform/tundish-net" "$work/$platform/tundish-net.exe"
	fi

	rm -rf "$work/archive"
	cp -R "$work/doc" "$work/archive"
	cp "$work/$platform/tundish$exe" "$work/$platform/tundish-net$exe" "$work/archive/"
	find "$work/archive" -exec touch --date "@$SOURCE_DATE_EPOCH" {} + # for nfpm and zip
	if [ -n "$exe" ]; then
		cp -Rp "$work/archive" "$work/tundish-$VERSION-$platform"
		TZ=UTC $python -m zipfile --create "$out/tundish-$VERSION-$platform.zip" "$work/tundish-$VERSION-$platform"
	else
		pack "$work/archive" "tundish-$VERSION-$platform" "$out/tundish-$VERSION-$platform.tar.gz"
	fi

	case $platform in linux-*)
		for packager in deb rpm; do
			ARCH=${platform#*-} $nfpm package --config dist/nfpm.yaml --packager $packager --target "$out" >/dev/null
		done
		;;
	esac

	cp dist/tundish-go "$work/$platform/"
	(cd "$work/python" && PROGRAMS=../$platform TAG=$tag "$top/$python" -m hatchling build -t wheel -d "$top/$out")

	sed "s/VERSION/$VERSION/; s/OS/${node%-*}/; s/CPU/${node#*-}/; s/EXE/$exe/g" dist/npm/platform.json >"$work/archive/package.json"
	pack "$work/archive" package "$out/tundish-go-$node-$VERSION.tgz"
done

# The package of npm that has a dependency for each platform, of which npm installs one.
mkdir "$work/npm"
install -m 755 dist/npm/start.js "$work/npm/"
cp LICENSE "$work/npm/"
sed "s/VERSION/$VERSION/" dist/npm/package.json >"$work/npm/package.json"
pack "$work/npm" package "$out/tundish-go-$VERSION.tgz"

cp dist/install.sh "$out/"
(cd "$out" && sha256sum -- * >SHA256SUMS && cat SHA256SUMS)
for cc in $missing; do
	echo "$cc can't link static programs here, so those for its platform have SQLite in Go and start later."
	echo "Debian has it in gcc-aarch64-linux-gnu or gcc-x86-64-linux-gnu, with libc6-dev-arm64-cross or libc6-dev-amd64-cross."
done
