package domain

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// Similar returns the name that word is most likely a misspelling of, or "" if none is close.
func Similar(word string, names []string) string {
	name, distance := closest(word, names)
	length := utf8.RuneCountInString(word)
	tooDifferent := distance > max(1, length/4)
	tooShortToGuess := length < 3 && distance > 0
	if tooDifferent || tooShortToGuess {
		return ""
	}
	return name
}

// closest returns the name with the smallest edit distance from word, ignoring case, and that
// distance. It returns "" if there are no names.
func closest(word string, names []string) (name string, distance int) {
	for _, n := range slices.Sorted(slices.Values(names)) {
		if d := editDistance([]rune(strings.ToLower(word)), []rune(strings.ToLower(n))); name == "" || d < distance {
			name, distance = n, d
		}
	}
	return name, distance
}

// editDistance counts the characters that must be inserted, removed, replaced or swapped with their
// neighbour to turn a into b. This is the optimal string alignment distance.
func editDistance(a, b []rune) int {
	rows := [3][]int{make([]int, len(b)+1), make([]int, len(b)+1), make([]int, len(b)+1)}
	for j := range rows[1] {
		rows[1][j] = j
	}

	for i := range a {
		twoAbove, above, row := rows[0], rows[1], rows[2]
		row[0] = i + 1
		for j := range b {
			replaced := above[j]
			if a[i] != b[j] {
				replaced++
			}
			row[j+1] = min(replaced, above[j+1]+1, row[j]+1)

			hasPrevious := i > 0 && j > 0
			swapped := hasPrevious && a[i] == b[j-1] && a[i-1] == b[j]
			if swapped {
				row[j+1] = min(row[j+1], twoAbove[j-1]+1)
			}
		}
		rows = [3][]int{above, row, twoAbove}
	}
	return rows[1][len(b)]
}
