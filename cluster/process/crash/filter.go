package crash

// The code in this file runs inside the Go runtime, possibly in a signal handler or with a corrupt
// heap. It must not allocate, lock, store a pointer or enter the race detector, so it calls no
// library.

// maxLineBytes is the length at which a line is cut.
const maxLineBytes = 1024

// maxLineDigits is enough for a line number.
const maxLineDigits = 5

// messagePrefixes begin the lines that give a cause or introduce a stack trace.
var messagePrefixes = [...]string{"panic", "\tpanic: ", "fatal", "runtime", "fakecgo", "SIG", "signal ", "[signal ", "goroutine ", "..."}

// line is a line of text with a fixed capacity.
type line struct {
	bytes [maxLineBytes + 1]byte // The last byte is reserved for the line break.
	n     int
}

//go:norace
func (l *line) add(s string) {
	n := l.n
	for i := 0; i < len(s) && n < maxLineBytes; i, n = i+1, n+1 {
		l.bytes[n] = s[i]
	}
	l.n = n
}

// addAllowed adds the harmless part of a line of a crash report. It returns false if the line has
// no known form, and must be omitted.
//
//go:norace
func (l *line) addAllowed(s string) bool {
	if s == "" || l.addFunction(s) || l.addPosition(s) {
		return true
	}
	for i := range messagePrefixes {
		if hasPrefix(s, messagePrefixes[i]) {
			l.addMessage(s)
			return true
		}
	}
	return false
}

// addFunction accepts "NAME(ARGUMENTS)" and "created by NAME in goroutine N", and keeps the name.
//
//go:norace
func (l *line) addFunction(s string) bool {
	const creator = "created by "
	end, open := 0, 0
	if hasPrefix(s, creator) {
		end = len(creator)
	}
	for ; end < len(s) && s[end] != ' '; end++ {
		if s[end] == '(' { // The last one opens the arguments: a name can contain "(*T)".
			open = end
		}
	}
	switch {
	case hasPrefix(s, creator):
		l.add(s[:end])
	case isLetter(s[0]) && open > 0 && s[len(s)-1] == ')':
		l.add(s[:open])
		l.add("(...)")
	default:
		return false
	}
	return true
}

// addPosition accepts "\tFILE:LINE REGISTERS", and keeps the file and the line. Only the last word
// of a path is kept, because the further lines of a panic's message also begin with a tab.
//
//go:norace
func (l *line) addPosition(s string) bool {
	if s[0] != '\t' {
		return false
	}
	for i, start := 1, 1; i < len(s); i++ {
		if s[i] == ' ' {
			start = i + 1
		}
		if s[i] != ':' || !hasSuffix(s[:i], ".go") && !hasSuffix(s[:i], ".s") {
			continue
		}
		end := i + 1
		for end < len(s) && isDigit(s[end]) {
			end++
		}
		if end-i-1 > maxLineDigits {
			return false
		}
		l.add("\t")
		l.add(s[start:end])
		return true
	}
	return false
}

// addMessage keeps words and punctuation. A question mark replaces each number, and everything from
// the first quoted or binary data on.
//
//go:norace
func (l *line) addMessage(s string) {
	start := 0
	for i := range len(s) {
		switch c := s[i]; {
		case isLetter(c) || isDigit(c):
		case c == '"' || c == '\\' || c > '~' || c < ' ' && c != '\t':
			l.add("?")
			return
		default:
			l.addWord(s[start:i])
			l.add(s[i : i+1])
			start = i + 1
		}
	}
	l.addWord(s[start:])
}

//go:norace
func (l *line) addWord(word string) {
	if mayBeNumber(word) {
		word = "?"
	}
	l.add(word)
}

// mayBeNumber reports whether a word has a digit, or consists of hexadecimal letters.
//
//go:norace
func mayBeNumber(word string) bool {
	switch word {
	case "", "a", "add", "bad", "be", "dead", "feed":
		return false
	}
	hexadecimal := true
	for i := range len(word) {
		if isDigit(word[i]) {
			return true
		}
		hexadecimal = hexadecimal && lower(word[i]) <= 'f'
	}
	return hexadecimal
}

//go:norace
func lower(letter byte) byte { return letter | ('a' - 'A') }

//go:norace
func isLetter(c byte) bool { return 'a' <= lower(c) && lower(c) <= 'z' }

//go:norace
func isDigit(c byte) bool { return '0' <= c && c <= '9' }

//go:norace
func hasPrefix(s, prefix string) bool { return len(s) >= len(prefix) && s[:len(prefix)] == prefix }

//go:norace
func hasSuffix(s, suffix string) bool {
	return len(s) >= len(suffix) && s[len(s)-len(suffix):] == suffix
}
