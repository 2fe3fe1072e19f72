package settings

import (
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
)

// readJSON reads a host's JSON file. It returns nil if that fails; Check reports such errors separately.
func readJSON(path string) *edit.Value {
	f, err := readFile(path)
	if err != nil {
		return nil
	}
	d, err := edit.ParseJSON(f.text)
	if err != nil {
		return nil
	}
	return d.Root
}

// lastSetting returns the raw value of a key from the last of the files that has it, and that file's path.
func lastSetting(files []string, key ...string) (value, file string) {
	for _, file := range slices.Backward(files) {
		if v := edit.At(readJSON(file), key...); v != nil {
			return edit.Raw(v), file
		}
	}
	return "", ""
}

// listIn returns the strings of a list in a JSON file.
func listIn(file string, key ...string) (list []string) {
	for _, it := range edit.Items(edit.At(readJSON(file), key...)) {
		list = append(list, edit.Scalar(it.Value))
	}
	return list
}
