package capture

import (
	"fmt"
	"strings"
	"testing"
)

// excerptsOf returns each form in which the end of an output can be stored.
func excerptsOf(printed string) []string {
	tail := NewTail()
	fmt.Fprint(tail, printed)
	return []string{tail.Quote(), tail.LastLine(), tail.Text(), tail.Censor(printed)}
}

// Rules: OUT-15.17, WORK-3.4
func TestOnlyThePasswordOfAURLIsMasked(t *testing.T) {
	for printed, want := range map[string]string{
		"cannot reach postgres://shop:s3%40t@db/shop: refused": "cannot reach postgres://shop:******@db/shop: refused",
		"redis://:a#b@c@cache:6379 and amqp://u:pw@mq":         "redis://:*****@cache:6379 and amqp://u:**@mq",
		"smtp://ann@example.com:pw@mail":                       "smtp://ann@example.com:**@mail",
		"postgres://shop@db:5432/shop":                         "postgres://shop@db:5432/shop",
		"http://localhost:5173/@vite/client":                   "http://localhost:5173/@vite/client",
		"http://localhost:3000 for ann@example.com":            "http://localhost:3000 for ann@example.com",
	} {
		for _, got := range excerptsOf(printed) {
			if got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	}
}

// Rules: OUT-15.17, WORK-3.4
func TestPasswordsInOtherFormsAreMasked(t *testing.T) {
	for printed, want := range map[string]string{
		"postgres://shop:a/b@db/shop?user=ann@corp":   "postgres://shop:***@db/shop?user=ann@corp",
		"redis://:1a/b@c@cache and amqp://u:/pw@mq":   "redis://:******@cache and amqp://u:***@mq",
		"postgres://db/shop?password=a;b&user=shop":   "postgres://db/shop?password=***&user=shop",
		"postgres://db/shop?user=a&sslpassword=pw no": "postgres://db/shop?user=a&sslpassword=** no",
		"host=db password=a&b;c dbname=shop":          "host=db password=***** dbname=shop",
		"host=db password='a b' dbname=shop":          "host=db password=***** dbname=shop",
		`connect(password="a b", host="db")`:          `connect(password=*****, host="db")`,
		`{"dsn":"Server=db;Password=pw"}`:             `{"dsn":"Server=db;Password=**"}`,
		"PGPASSWORD=pw psql":                          "PGPASSWORD=** psql",
		"open: shop:a/b:c@d@tcp(db:3306)/shop":        "open: shop:*******@tcp(db:3306)/shop",
		"mysql://shop:pw@unix(/run/mysql.sock)/shop":  "mysql://shop:**@unix(/run/mysql.sock)/shop",
	} {
		for _, got := range excerptsOf(printed) {
			if got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	}
}

// Rules: OUT-15.17
func TestTextThatOnlyResemblesAPasswordIsKept(t *testing.T) {
	for _, printed := range []string{
		"http://[::1]:5173/@vite/client", "postgres://db:5432/shop?user=ann@corp", "git+ssh://git@example.com:shop/app@v1",
		"file:///C:/app/node_modules/@scope/a.js", "node:22@sha256:0123", "shop@tcp(db:3306)/shop",
		"assert password==other", "password = form.get(name)", "host=db password= dbname=shop", "password_file=/run/secret",
	} {
		for _, got := range excerptsOf(printed) {
			if got != printed {
				t.Errorf("got %q, want %q", got, printed)
			}
		}
	}
}

// Rules: OUT-15.17
func TestAnExcerptThatBeginsInAPasswordShowsNoneOfIt(t *testing.T) {
	for _, line := range []string{
		"postgres://shop:ZZZZZZZZZZZZ@db/shop ", "postgres://shop:ZZZZ/ZZZZ@db/shop ", "password='ZZZZ ZZZZ' ", "shop:ZZZZZZZZ@tcp(db)/shop ",
	} {
		for padding := range len(line) {
			for _, got := range excerptsOf(strings.Repeat(line, 100) + strings.Repeat(".", padding)) {
				if strings.Contains(got, "Z") {
					t.Fatalf("with %d more bytes: %s", padding, got)
				}
			}
		}
	}
}
