package ptx

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// A token is a word, a quoted string or one character of punctuation.
type token struct {
	text string
	line int
}

var lexeme = regexp.MustCompile(`\n|//.*|/\*(?s:.*?)\*/|"[^"\n]*"|[\w$%.]+|\S`)

// scanner hands out the tokens of a program.
type scanner struct {
	tokens []token
	line   int // of the token that was taken last, or of the instruction that is being translated
}

func newScanner(text string) *scanner {
	s, line := new(scanner), 1
	for _, t := range lexeme.FindAllString(text, -1) {
		if t != "\n" && !strings.HasPrefix(t, "//") && !strings.HasPrefix(t, "/*") {
			s.tokens = append(s.tokens, token{t, line})
		}
		line += strings.Count(t, "\n")
	}
	return s
}

// refusal is the value of the panic that ends a translation. Translate recovers it.
type refusal struct{ error }

func (s *scanner) refuse(format string, args ...any) {
	panic(refusal{fmt.Errorf("line %d: %s", s.line, fmt.Sprintf(format, args...))})
}

// peek returns the next token, or "" at the end.
func (s *scanner) peek() string {
	if len(s.tokens) == 0 {
		return ""
	}
	return s.tokens[0].text
}

func (s *scanner) next() string {
	if len(s.tokens) == 0 {
		s.refuse("unexpected end of the program")
	}
	t := s.tokens[0]
	s.tokens, s.line = s.tokens[1:], t.line
	return t.text
}

// accept takes the next token if it is the given one.
func (s *scanner) accept(text string) bool {
	return s.peek() == text && s.next() == text
}

func (s *scanner) expect(text string) {
	if got := s.next(); got != text {
		s.refuse("expected %q, but found %q", text, got)
	}
}

// list calls item for each element of a list with commas, up to and including the closing token.
func (s *scanner) list(end string, item func()) {
	for first := true; !s.accept(end); first = false {
		if !first {
			s.expect(",")
		}
		item()
	}
}

// number reads an integer. A negative number is returned in two's complement.
func (s *scanner) number() uint64 {
	if s.accept("-") {
		return -s.number()
	}
	text := s.next()
	n, err := strconv.ParseUint(strings.TrimSuffix(text, "U"), 0, 64)
	if err != nil {
		s.refuse("%q is not an integer", text)
	}
	return n
}

// size reads a positive number of bytes, registers or threads.
func (s *scanner) size() int {
	n := s.number()
	if n == 0 || n > 1<<20 {
		s.refuse("the size %d is out of range", n)
	}
	return int(n)
}
