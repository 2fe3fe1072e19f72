package advice

import (
	"strconv"
	"strings"
)

// This file spells the command in the mail of the recipe jobs, the only recipe that names tundish.
// Its template cannot do that: it is stored once for all machines.

// recipeSentence is the part of the recipe's template that every stored version of it has.
const recipeSentence = `"\(.payload.job) failed with exit code \(.payload.exit). Log: tundish show \(.id)"`

// WithProgram replaces "tundish" with program in the command suggested by the jobs recipe. text is the output of
// template for the item with the given id. It is returned unchanged if program is empty, or if the template does not
// contain the recipe's sentence (HOOK-7.3).
func WithProgram(text, template string, id int64, program string) string {
	if program == "" || !strings.Contains(template, recipeSentence) {
		return text
	}
	arguments := " show " + strconv.FormatInt(id, 10)
	return strings.Replace(text, ". Log: tundish"+arguments, ". Log: "+program+arguments, 1)
}
