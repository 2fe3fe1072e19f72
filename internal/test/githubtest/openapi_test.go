package githubtest

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/jsonschema-go/jsonschema"
)

// description is GitHub's OpenAPI description.
type description struct {
	root    any
	paths   map[string]*regexp.Regexp
	schemas map[string]*jsonschema.Resolved
}

func loadDescription(t *testing.T) *description {
	file := os.Getenv("TUNDISH_GITHUB_OPENAPI")
	if file == "" {
		t.Skip("make github runs it")
	}
	text, err := os.ReadFile(file)
	must(t, err)
	d := &description{paths: map[string]*regexp.Regexp{}, schemas: map[string]*jsonschema.Resolved{}}
	must(t, json.Unmarshal(text, &d.root))
	parameter := regexp.MustCompile(`\{[^}]+\}`)
	for path := range d.at(d.root, "paths") {
		d.paths[path] = regexp.MustCompile("^" + parameter.ReplaceAllStringFunc(path, func(name string) string {
			if name == "{ref}" || name == "{branch}" {
				return "(.+)"
			}
			return "([^/]+)"
		}) + "$")
	}
	return d
}

// at returns the object below value, through references, or nil.
func (d *description) at(value any, keys ...string) map[string]any {
	o, _ := value.(map[string]any)
	if ref, found := o["$ref"].(string); found {
		o = d.at(d.root, strings.Split(ref, "/")[1:]...)
	}
	if len(keys) == 0 {
		return o
	}
	return d.at(o[keys[0]], keys[1:]...)
}

// convert turns a schema of OpenAPI 3.0 into JSON Schema. It also forbids fields that are not
// described, so that a misspelled one is found, and spells out two formats.
func (d *description) convert(value any) object {
	from, to := d.at(value), object{}
	for key, value := range from {
		switch key {
		case "type", "enum", "required", "minimum", "maximum", "minLength", "maxLength", "pattern":
			to[key] = value
		case "items":
			to[key] = d.convert(value)
		case "oneOf", "anyOf":
			to[key] = each(value.([]any), d.convert)
		case "allOf":
			to[key] = shareFields(each(value.([]any), d.convert))
		case "properties":
			properties := object{}
			for name, property := range value.(map[string]any) {
				properties[name] = d.convert(property)
			}
			to[key], to["additionalProperties"] = properties, false
		}
	}
	switch from["format"] {
	case "date-time":
		to["pattern"] = `^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$`
	case "uri":
		to["pattern"] = `^https?://\S+$`
	}
	if from["nullable"] == true {
		return object{"if": object{"type": "null"}, "else": to}
	}
	return to
}

// shareFields lets each part of an allOf allow the fields that the others describe.
func shareFields(parts []object) []object {
	described := object{}
	for _, part := range parts {
		properties, _ := part["properties"].(object)
		described.fill(true, strings.Join(slices.Collect(maps.Keys(properties)), " "))
	}
	for _, part := range parts {
		if properties, found := part["properties"].(object); found {
			part["properties"] = object{}.and(described, properties)
		}
	}
	return parts
}

func (d *description) validate(name string, schema any, text string) error {
	if d.schemas[name] == nil {
		var converted jsonschema.Schema
		err := json.Unmarshal([]byte(ok(d.convert(schema)).body), &converted)
		if err == nil {
			d.schemas[name], err = converted.Resolve(nil)
		}
		if err != nil {
			return err
		}
	}
	var value any
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		return err
	}
	return d.schemas[name].Validate(value)
}

// route finds the most specific path of the description, and the values of its parameters.
func (d *description) route(path string) (route string, values url.Values) {
	path = regexp.MustCompile(`^/repositories/\d+`).ReplaceAllString(path, "/repos/by/id") // GitHub's own links
	rank := func(route string) int { return 10*strings.Count(route, "/") - strings.Count(route, "{") }
	for other, pattern := range d.paths {
		if rank(other) > rank(route) && pattern.MatchString(path) {
			route = other
		}
	}
	values = url.Values{}
	for i, name := range regexp.MustCompile(`\{([^}]+)\}`).FindAllStringSubmatch(route, -1) {
		values.Set(name[1], d.paths[route].FindStringSubmatch(path)[i+1])
	}
	return route, values
}

func (d *description) check(e exchange) (route string, err error) {
	route, values := d.route(e.Path)
	operation := d.at(d.root, "paths", route, "get")
	if operation == nil || e.Method != http.MethodGet {
		return route, errors.New("no such operation that only reads")
	}
	query, err := url.ParseQuery(e.Query)
	maps.Copy(values, query)
	parameters, _ := operation["parameters"].([]any)
	for _, p := range parameters {
		name, schema := d.at(p)["name"].(string), d.at(p, "schema")
		if d.at(p)["required"] == true && !values.Has(name) {
			err = errors.Join(err, fmt.Errorf("%s is missing", name))
		}
		for _, value := range values[name] {
			if schema["type"] == "string" {
				value = ok(value).body
			}
			err = errors.Join(err, d.validate(route+name, schema, value))
		}
		delete(values, name)
	}
	if len(values) > 0 {
		err = errors.Join(err, fmt.Errorf("unknown parameters %v", values))
	}
	status := strconv.Itoa(e.Status)
	schema := d.at(operation, "responses", status, "content", "application/json", "schema")
	if e.Status == http.StatusMovedPermanently || e.Status >= http.StatusBadRequest { // most are left out
		if schema == nil {
			schema = d.at(d.root, "components", "schemas", "basic-error")
		}
	} else if d.at(operation, "responses", status) == nil {
		return route, fmt.Errorf("it never answers with %s", status)
	}
	if strings.HasPrefix(e.Type, "application/json") {
		err = errors.Join(err, d.validate(route+status, schema, e.Body))
	}
	return route, err
}

func TestOpenAPIDescriptionMatchesTheServer(t *testing.T) {
	d := loadDescription(t)
	t.Run("finds mistakes", func(t *testing.T) {
		_, header, body := newScene().get(t, "~/actions/runs")
		right := ok(exchange{"", "GET", "/repos/me/app/actions/runs", "status=failure&page=1", 200, header.Get("Content-Type"), body}).body
		for old, wrong := range map[string]string{
			"": "", "GET": "POST", "actions/runs": "actions/run", "status=": "state=", "=failure": "=red", "page=1": "page=x", ":200": ":302",
			"run_attempt": "attempt", `\"event\":\"push\",`: "", `\"push\"`: "null", "T09:": " 09:", `\"name\":\"me\"`: `\"name\":1`,
		} {
			var e exchange
			must(t, json.Unmarshal([]byte(strings.Replace(right, old, wrong, 1)), &e))
			if _, err := d.check(e); (err == nil) != (old == "") {
				t.Errorf("with %q for %q: %v", wrong, old, err)
			}
		}
	})
	files, err := filepath.Glob(filepath.Join(os.Getenv(recordVariable), "*.json"))
	must(t, err)
	routes, failed := map[string]map[string]int{}, map[string]bool{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		must(t, err)
		var e exchange
		must(t, json.Unmarshal(text, &e))
		if e.Path == "/graphql" && strings.HasPrefix(e.Client, "GitHub CLI") { // which is no part of the description
			continue
		}
		route, err := d.check(e)
		if err != nil && !failed[route] {
			failed[route] = true
			t.Errorf("%s: %s %s?%s: %d: %v", e.Client, e.Method, e.Path, e.Query, e.Status, err)
		}
		if routes[e.Client] == nil {
			routes[e.Client] = map[string]int{}
		}
		routes[e.Client][route]++
	}
	t.Logf("%d different exchanges", len(files))
	clients := slices.Sorted(maps.Keys(routes))
	for _, client := range clients {
		t.Logf("%s used %d routes", client, len(routes[client]))
	}
	for _, want := range []string{"githubtest", "GitHub CLI", "tundish/"} {
		if !slices.ContainsFunc(clients, func(client string) bool { return strings.HasPrefix(client, want) }) {
			t.Errorf("no request of %s was recorded", want)
		}
	}
}
