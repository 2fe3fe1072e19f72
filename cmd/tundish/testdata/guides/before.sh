# shellcheck shell=sh disable=SC2034 # the blocks use the variables
# What the commands of the guides take for granted: variables in every block, and
# files in the folder in which a page is tried.
DELIVERY_ID=72d3162e
BODY='{"type":"deploy","ok":true}'

prepare() {
	printf '%s\n' "$BODY" >event.json
	printf '%s\n' '{"type":"deploy","repo":"web"}' '{"type":"deploy","repo":"api"}' >events.ndjson
	cat >bin/gh <<'EOF'
#!/bin/sh
case $1 in
api) echo '{"action":"completed","workflow_run":{"id":31,"run_attempt":1},"repository":{"full_name":"me/app"}}' ;;
issue) echo 'Fix issue 7. Read it with gh issue view.' ;;
esac
EOF
	printf '#!/bin/sh\ncat\n' >bin/claude
	chmod +x bin/gh bin/claude
	printf 'listen:\n  json: {secret_file: %s/.config/tundish/json.secret, queue: deploys}\n' "$HOME" >>c.yml
	git init -q app
	git -C app checkout -q -b fix/login
	git -C app remote add origin https://github.com/me/app.git
}
