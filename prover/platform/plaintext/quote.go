package plaintext

import (
	"strconv"
	"strings"
	"unicode/utf8"
)

// MaxQuote is how many characters of a text Quote shows, and MaxMessage how many bytes of a
// message Cut keeps.
const (
	MaxQuote   = 64
	MaxMessage = 512
)

// noBreak is the space that messages of the protobuf library have, which is no printable
// character by strconv.
const noBreak = '\u00a0'

// Quote returns s between quotation marks for a message: control characters and what
// changes the direction of writing are escaped, and a long text is cut, which three dots
// behind it show.
func Quote(s string) string {
	if cut := prefix(s, MaxQuote); len(cut) < len(s) {
		return strconv.Quote(cut) + "..."
	}
	return strconv.Quote(s)
}

// Number returns the digits of a number for a message: unquoted, cut as Quote cuts.
func Number(s string) string {
	if len(s) > MaxQuote {
		return s[:MaxQuote] + "..."
	}
	return s
}

// Cut returns a message of another package, which may repeat a text of any length, without
// its control characters and cut.
func Cut(message string) string {
	short, dots := message, ""
	if len(message) > MaxMessage {
		short, dots = message[:MaxMessage], "..."
	}
	out := make([]byte, 0, len(short))
	for _, r := range short {
		if r == noBreak {
			r = ' '
		}
		if r != utf8.RuneError && strconv.IsPrint(r) {
			out = utf8.AppendRune(out, r)
		} else {
			out = append(out, '?')
		}
	}
	return string(out) + dots
}

// prefix returns the first n characters of s.
func prefix(s string, n int) string {
	for at := range s {
		if n == 0 {
			return s[:at]
		}
		n--
	}
	return s
}

// Screen returns a whole text for a terminal: lines and tabs stay, other control characters
// become question marks, and what is longer than max bytes is cut.
func Screen(text string, max int) string {
	dots := ""
	if len(text) > max {
		text, dots = strings.ToValidUTF8(text[:max], ""), "..."
	}
	return strings.Map(func(r rune) rune {
		if r == noBreak {
			return ' '
		}
		if r == '\n' || r == '\t' || strconv.IsPrint(r) {
			return r
		}
		return '?'
	}, text) + dots
}
