package admincmd

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// section is a heading of a guide, with the text up to the next heading.
type section struct{ heading, text string }

// splitSections returns the sections of a page, whose first line is its title.
func splitSections(page string) (all []section) {
	isCode := false
	for line := range strings.Lines(page) {
		if strings.HasPrefix(line, "```") {
			isCode = !isCode
		}

		isHeading := !isCode && strings.HasPrefix(line, "#")
		if isHeading || len(all) == 0 {
			all = append(all, section{heading: strings.TrimSpace(strings.TrimLeft(line, "#"))})
		}
		all[len(all)-1].text += line
	}
	return all
}

// relevance says how well a section answers a search. Each phrase counts with its length, so that words such as "a"
// and "to" matter little. An earlier field outweighs the later ones.
type relevance struct {
	inHeading int // the phrases in the heading
	inText    int // the phrases anywhere in the section
	mentions  int // every mention of a phrase
}

// compareRelevance orders the more relevant first.
func compareRelevance(a, b relevance) int {
	return cmp.Or(cmp.Compare(b.inHeading, a.inHeading), cmp.Compare(b.inText, a.inText), cmp.Compare(b.mentions, a.mentions))
}

func (s section) relevanceTo(phrases []string) (r relevance) {
	heading, text := flatten(s.heading), flatten(s.text)
	joinedHeading := strings.ReplaceAll(heading, " ", "") // "backup" finds "Back up"
	for _, phrase := range phrases {
		phrase = flatten(phrase)
		if countMentions(heading, phrase) > 0 || strings.HasPrefix(joinedHeading, phrase) {
			r.inHeading += len(phrase)
		}
		if mentions := countMentions(text, phrase); mentions > 0 {
			r.inText += len(phrase)
			r.mentions += mentions * len(phrase)
		}
	}
	return r
}

// countMentions counts the places at which a phrase begins a word, so "release" is not a mention of "lease".
func countMentions(text, phrase string) (count int) {
	parts := strings.Split(text, phrase)
	for _, before := range parts[:len(parts)-1] {
		if last, _ := utf8.DecodeLastRuneInString(before); !unicode.IsLetter(last) {
			count++
		}
	}
	return count
}

// maxHeadings is the number of headings that a search shows for one guide.
const maxHeadings = 3

// searchResult is a guide that a search has found.
type searchResult struct {
	guide    guide
	best     relevance // of its most relevant section
	headings []string  // of its relevant sections, the best first, and without the title
}

// rateGuide returns the result of a search in a guide's page. The guide's topic and description count as its title.
func rateGuide(g guide, page string, phrases []string) searchResult {
	type rated struct {
		heading string
		relevance
	}
	sections := splitSections(page)
	title := section{heading: g.topic + " " + g.about + " " + sections[0].heading, text: sections[0].text}
	result := searchResult{guide: g, best: title.relevanceTo(phrases)}

	var relevant []rated
	for _, s := range sections[1:] {
		if r := s.relevanceTo(phrases); r != (relevance{}) {
			relevant = append(relevant, rated{s.heading, r})
		}
	}
	slices.SortStableFunc(relevant, func(a, b rated) int { return compareRelevance(a.relevance, b.relevance) })

	for _, s := range relevant[:min(len(relevant), maxHeadings)] {
		result.headings = append(result.headings, s.heading)
		if compareRelevance(s.relevance, result.best) < 0 {
			result.best = s.relevance
		}
	}
	return result
}
