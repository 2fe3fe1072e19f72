// Package quotetest checks that text from a forge cannot imitate the lines that tundish and its hooks write.
package quotetest
