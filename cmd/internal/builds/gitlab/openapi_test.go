package gitlab_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"go.yaml.in/yaml/v3"
)

// description is GitLab's OpenAPI description, in version 2 or 3 of that format.
type description map[string]any

// loadDescription returns the description that make gitlab names, or nil.
var loadDescription = sync.OnceValues(func() (d map[string]any, err error) {
	file := os.Getenv("TUNDISH_GITLAB_OPENAPI")
	if file == "" {
		return nil, nil
	}
	text, err := os.ReadFile(file)
	if err == nil {
		err = yaml.Unmarshal(text, &d)
	}
	return d, err
})

// at returns the object below value, through references, or nil.
func (d description) at(value any, keys ...string) map[string]any {
	object, _ := value.(map[string]any)
	if ref, found := object["$ref"].(string); found {
		object = d.at(map[string]any(d), strings.Split(ref, "/")[1:]...)
	}
	if len(keys) == 0 {
		return object
	}
	return d.at(object[keys[0]], keys[1:]...)
}

// operation returns the most specific route for a path, and its description.
func (d description) operation(path string) (route string, operation map[string]any) {
	parameter := regexp.MustCompile(`\{[^}]+\}`)
	for other, methods := range d.at(d["paths"]) {
		matches := slices.EqualFunc(strings.Split(other, "/"), strings.Split(path, "/"), func(a, b string) bool { return a == b || parameter.FindString(a) == a })
		if get := d.at(methods, "get"); matches && get != nil && (route == "" || strings.Count(other, "{") < strings.Count(route, "{")) {
			route, operation = other, get
		}
	}
	return route, operation
}

// undescribed returns the fields of a value that a schema lacks. Types are not compared, and a list counts as
// its entries, because the description calls many numbers strings, and many lists objects.
func (d description) undescribed(schema map[string]any, value any) (fields []string) {
	if items := d.at(schema, "items"); items != nil {
		schema = items
	}
	switch value := value.(type) {
	case []any:
		for _, entry := range value {
			fields = append(fields, d.undescribed(schema, entry)...)
		}
	case map[string]any:
		properties := d.at(schema, "properties")
		for name, field := range value {
			if _, exists := properties[name]; !exists && len(properties) > 0 {
				fields = append(fields, name)
			}
			fields = append(fields, d.undescribed(d.at(properties, name), field)...)
		}
	}
	return fields
}

// differences returns what an exchange has, but the description lacks.
func (d description) differences(req *http.Request, status int, body []byte) (all []string) {
	route, operation := d.operation(req.URL.EscapedPath())
	if operation == nil {
		return []string{"the route " + regexp.MustCompile(`/\d+`).ReplaceAllString(req.URL.Path, "/N")}
	}
	parameters, _ := operation["parameters"].([]any)
	for name := range req.URL.Query() {
		if !slices.ContainsFunc(parameters, func(p any) bool { return d.at(p)["name"] == name }) {
			all = append(all, fmt.Sprint("the parameter ", name, " of ", route))
		}
	}
	var value any
	if status != http.StatusOK || json.Unmarshal(body, &value) != nil {
		return all
	}
	schema := d.at(operation, "responses", "200", "schema")
	if schema == nil {
		schema = d.at(operation, "responses", "200", "content", "application/json", "schema")
	}
	for _, name := range d.undescribed(schema, value) {
		all = append(all, fmt.Sprint("the field ", name, " of ", route))
	}
	return all
}

// describedTransport compares each exchange of a test with the description, if there is one.
type describedTransport struct {
	http.RoundTripper
	t        *testing.T
	reported map[string]bool
}

func (d describedTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	root, err := loadDescription()
	if err != nil {
		return nil, err
	}
	resp, err := d.RoundTripper.RoundTrip(req)
	if root == nil || err != nil {
		return resp, err
	}
	body, err := io.ReadAll(resp.Body)
	resp.Body = io.NopCloser(bytes.NewReader(body))
	for _, difference := range description(root).differences(req, resp.StatusCode, body) {
		if !d.reported[difference] && !slices.Contains(knownGaps(), difference) {
			d.reported[difference] = true
			d.t.Errorf("the OpenAPI description lacks %s", difference)
		}
	}
	return resp, err
}

// knownGaps lists what is not checked, because the description leaves it out.
func knownGaps() []string {
	return []string{
		"the route /api/v4/user",
		"the route /api/v4/projects/N/merge_requests/N/discussions",
		"the parameter per_page of /api/v4/projects/{id}/merge_requests/{merge_request_iid}/reviewers",
	}
}

func TestOpenAPIComparisonFindsMistakes(t *testing.T) {
	root, err := loadDescription()
	if err != nil {
		t.Fatal(err)
	} else if root == nil {
		t.Skip("make gitlab runs it")
	}
	for path, want := range map[string]int{"pipelines?sha=1": 1, "pipelines?commit=1": 2, "pipelines/1/nothing": 1} {
		req := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/api/v4/projects/1/"+path, nil)
		if got := description(root).differences(req, http.StatusOK, []byte(`[{"status":"failed","result":"failed"}]`)); len(got) != want {
			t.Errorf("%s: got %q, want %d differences", path, got, want)
		}
	}
}
