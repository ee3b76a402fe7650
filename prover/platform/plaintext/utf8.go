package plaintext

import (
	"bytes"
	"errors"
	"fmt"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
)

// ErrEncoding is wrapped by every error about how a text is encoded.
var ErrEncoding = errors.New("the text is not valid UTF-8")

// The byte-order marks.
const (
	mark8    = "\xef\xbb\xbf"
	mark16LE = "\xff\xfe"
	mark16BE = "\xfe\xff"
	mark32LE = "\xff\xfe\x00\x00"
	mark32BE = "\x00\x00\xfe\xff"
)

// UTF8 returns the text of b in UTF-8 without a byte-order mark: b itself or a part of it
// where it is in UTF-8 already. UTF-16 needs its mark. Decoding it takes a small multiple of
// the memory of b, so callers bound b.
func UTF8(b []byte) ([]byte, error) {
	switch {
	case bytes.HasPrefix(b, []byte(mark32LE)), bytes.HasPrefix(b, []byte(mark32BE)):
		return nil, fmt.Errorf("%w: the file is in UTF-32; save it as UTF-8", ErrEncoding)
	case bytes.HasPrefix(b, []byte(mark16LE)):
		return decode16(b[2:], unicode.LittleEndian)
	case bytes.HasPrefix(b, []byte(mark16BE)):
		return decode16(b[2:], unicode.BigEndian)
	}
	if err := CheckMark(b); err != nil {
		return nil, err
	}
	b = bytes.TrimPrefix(b, []byte(mark8))
	if !utf8.Valid(b) {
		at := invalidAt(b)
		line := 1 + bytes.Count(b[:at], []byte("\n"))
		return nil, fmt.Errorf("%w: line %d has the invalid byte 0x%02x; save it as UTF-8", ErrEncoding, line, b[at])
	}
	return b, nil
}

// CheckMark refuses UTF-16 without a byte-order mark, which has a zero byte beside its first character. Zero bytes are
// valid UTF-8, so a parser would not name the cause. The first two bytes are enough, and the error quotes none.
func CheckMark(b []byte) error {
	if len(b) < 2 || (b[0] == 0) == (b[1] == 0) {
		return nil
	}
	encoding := "UTF-16LE"
	if b[0] == 0 {
		encoding = "UTF-16BE"
	}
	return fmt.Errorf("%w: it looks like UTF-16 without a byte-order mark; save it as UTF-8, for example with 'iconv -f %s -t UTF-8'", ErrEncoding, encoding)
}

// invalidAt is where the first byte stands that is no part of a character.
func invalidAt(b []byte) int {
	for at := 0; at < len(b); {
		r, n := utf8.DecodeRune(b[at:])
		if r == utf8.RuneError && n == 1 {
			return at
		}
		at += n
	}
	return len(b)
}

func decode16(b []byte, order unicode.Endianness) ([]byte, error) {
	encoding := unicode.UTF16(order, unicode.IgnoreBOM)
	text, err := encoding.NewDecoder().Bytes(b)
	// The decoder silently turns an incomplete character into U+FFFD, which a valid text may contain too.
	again := b
	if err == nil && bytes.Contains(text, []byte("\ufffd")) {
		again, err = encoding.NewEncoder().Bytes(text)
	}
	if err != nil || !bytes.Equal(again, b) {
		return nil, fmt.Errorf("%w: the file is in UTF-16 and has an incomplete character; save it as UTF-8", ErrEncoding)
	}
	return text, nil
}

// IsJSON reports whether b begins as a JSON object or list does, in any encoding that UTF8
// reads or refuses by name. A file that begins with a comment, a code fence or a non-breaking space counts too,
// so that the JSON reader can explain the mistake. No binary format of the project begins so.
func IsJSON(b []byte) bool {
	for _, mark := range []string{mark8, mark32LE, mark32BE, mark16LE, mark16BE} {
		if rest, ok := bytes.CutPrefix(b, []byte(mark)); ok {
			b = rest
			break
		}
	}
	b = bytes.TrimLeft(b, " \t\r\n\x00\u00a0\u202f\u200b")
	return len(b) > 0 && (b[0] == '{' || b[0] == '[' || b[0] == '/' || b[0] == '#' || bytes.HasPrefix(b, []byte("```")))
}

// MayBeJSON is IsJSON for the first bytes of a longer file, which may all be white space.
func MayBeJSON(head []byte) bool {
	return IsJSON(head) || bytes.ContainsAny(head, " \t\r\n") && IsJSON(append(bytes.Clone(head), '{'))
}
