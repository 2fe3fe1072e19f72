package address

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain"
)

// checkDatabase checks a value as the libraries do.
func checkDatabase(text string) error {
	if !Is(text) {
		return CheckPath(text, text)
	}
	_, _, err := CutPassword(text)
	return err
}

// Rules: CFG-3.4, CFG-3.7
func TestRefusalOfAMisspelledDatabaseShowsTheProblem(t *testing.T) {
	for text, want := range map[string]string{
		`"/data/jobs.db"`: `the path "\"/data/jobs.db\"" begins and ends with a quotation mark;`,
		"'jobs.db":        `the path "'jobs.db" begins with a quotation mark;`,
		"“jobs.db”":       `the path "“jobs.db”" begins and ends with a quotation mark;`,
		" jobs.db":        `the path " jobs.db" begins with white space;`,
		"jobs.db\r\n":     `the path "jobs.db\r\n" ends with white space;`,
		"jobs.db' ":       `the path "jobs.db' " ends with a quotation mark and white space;`,
		" ":               `the path " " begins with white space;`,
		"/ann@corp/a.db ": `the path "/ann@corp/a.db " ends with white space;`,

		`"postgres://db/mail"`:      `the address "\"…\"" begins and ends with a quotation mark;`,
		" postgres://db/mail":       `the address " …" begins with white space;`,
		"postgres://db/mail\n":      `the address "…\n" ends with white space;`,
		"postgres://db?password=a'": `the address "…'" ends with a quotation mark; remove the extra characters where the value is set, or percent-encode them`,

		"$HOME/jobs.db":       `$HOME is not expanded in the path "$HOME/jobs.db";`,
		"/data/jobs-$ENV2.db": "$ENV2 is not expanded",
		"/data/jobs${ENV}.db": "${ENV} is not expanded",
		"$(DATA)/jobs.db":     "$(DATA) is not expanded",
		"${DATA/jobs.db":      "${DATA is not expanded",
		"%APPDATA%/jobs.db":   "%APPDATA% is not expanded",
		"~ann/jobs.db":        "~ann is not expanded",

		"psql 'postgres://db/mail'": "the database is neither a path nor an address;",
	} {
		if err := checkDatabase(text); domain.CodeOf(err) != domain.Invalid || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
	if Check("postgres://db/mail'") == nil {
		t.Error("Check accepts an address that ends with a quotation mark")
	}
}

// Rules: CFG-3.7
func TestRefusalOfAMisspelledDatabaseShowsNoPassword(t *testing.T) {
	for _, core := range []string{
		"postgres://olga:s3cret@db/mail", "postgres://db/mail?password=s3cret", "postgres://olga:s3cret", "mysql://olga:s3cret@db/mail",
		"olga:s3cret@tcp(db)/mail", "Server=db;Pwd=s3cret", "$SCHEME://olga:s3cret@db/mail", "olga:-$s3cret@db/mail",
	} {
		for _, text := range []string{`"` + core + `"`, " " + core, core + "\n", "$(PREFIX)" + core} {
			if err := checkDatabase(text); err == nil || strings.Contains(err.Error(), "s3cret") {
				t.Errorf("%q: got %v", text, err)
			}
		}
	}
}

// Rules: CFG-3.4, CFG-3.7
func TestOrdinaryOddNamesAreAccepted(t *testing.T) {
	for _, text := range []string{
		"/Application Support/my jobs.db", "/home/o'brien/jobs.db", `a "b" c.db`, "./ jobs.db", "「仕事」.db",
		"a$b/$1/$/c$/jobs.db", "~jobs.db", "~/jobs.db", "a/~ann/jobs.db", "100%/%20%/%C3%A9/%%/jobs.db",
		"postgres://olga:$ecret'@db/mail", "postgres://db/mail?password=s3cret%27",
	} {
		if err := checkDatabase(text); err != nil {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// Rules: CFG-3.4, CFG-3.7
func TestAnExistingFileIsAcceptedButNotAFolder(t *testing.T) {
	for _, name := range []string{"'jobs.db'", " jobs.db", "$JOBS"} {
		file, folder := filepath.Join(t.TempDir(), name), filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(file, nil, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Mkdir(folder, 0o700); err != nil {
			t.Fatal(err)
		}

		if err := CheckPath(name, file); err != nil {
			t.Errorf("the file %q: %v", name, err)
		}
		if CheckPath(name, folder) == nil {
			t.Errorf("the folder %q is accepted", name)
		}
	}
}

// Rules: CFG-3.4
func TestAVariableMayBeInTheMiddleOfAnExistingFoldersName(t *testing.T) {
	top := t.TempDir()
	for _, folder := range []string{"costs_$USD", "$DATA"} {
		if err := os.Mkdir(filepath.Join(top, folder), 0o700); err != nil {
			t.Fatal(err)
		}
	}

	for path, want := range map[string]bool{
		"costs_$USD/jobs.db": true, "costs_$USD/new/jobs.db": true,
		"costs_$EUR/jobs.db": false, "costs_$USD/jobs-$ENV.db": false, "$DATA/jobs.db": false,
	} {
		if err := CheckPath(path, filepath.Join(top, path)); (err == nil) != want {
			t.Errorf("%s: got %v", path, err)
		}
	}
}
