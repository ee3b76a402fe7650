package plaintext

import (
	"encoding/binary"
	"errors"
	"strings"
	"testing"
	"unicode/utf16"
	"unicode/utf8"

	"pgregory.net/rapid"
)

// saved returns text as editors and shells save it.
func saved(text string) map[string][]byte {
	encode := func(order binary.AppendByteOrder) (b []byte) {
		for _, u := range utf16.Encode([]rune(text)) {
			b = order.AppendUint16(b, u)
		}
		return b
	}
	return map[string][]byte{
		"UTF-8":           []byte(text),
		"UTF-8 with mark": append([]byte{0xef, 0xbb, 0xbf}, text...),
		"UTF-16LE":        append([]byte{0xff, 0xfe}, encode(binary.LittleEndian)...),
		"UTF-16BE":        append([]byte{0xfe, 0xff}, encode(binary.BigEndian)...),
	}
}

func TestUTF8(t *testing.T) {
	for _, text := range []string{"", "{}", "a\ufffd\ufeff", "{\r\n  \"a\": \"é𝄞\"\r\n}\r\n"} {
		for form, b := range saved(text) {
			if got, err := UTF8(b); err != nil || string(got) != text {
				t.Errorf("%q in %s: %q, %v", text, form, got, err)
			}
		}
	}
}

func TestUTF8Refuses(t *testing.T) {
	for b, want := range map[string]string{
		"{\n\"a\": \"\xe9\"}":           "line 2 has the invalid byte 0xe9",
		"\xff\xfe\x00\x00{\x00\x00\x00": "UTF-32",
		"\x00\x00\xfe\xff\x00\x00\x00{": "UTF-32",
		"{\x00}\x00":                    "UTF-16 without a byte-order mark; save it as UTF-8, for example with 'iconv -f UTF-16LE -t UTF-8'",
		"\x00{\x00}":                    "UTF-16 without a byte-order mark; save it as UTF-8, for example with 'iconv -f UTF-16BE -t UTF-8'",
		"\xff\xfe\xfd\xff\x00\xdc":      "an incomplete character",
		"\xff\xfe{\x00}":                "an incomplete character",
		"\xff\xfe{\x00\x00\xd8":         "an incomplete character",
		"\xff\xfe\x00\xd8{\x00":         "an incomplete character",
	} {
		if got, err := UTF8([]byte(b)); !errors.Is(err, ErrEncoding) || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %q, %v; want %q", b, got, err, want)
		}
	}
}

// Whatever the text and however it is saved, it comes back; whatever the bytes, the result
// is UTF-8 or an error.
func TestUTF8Properties(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.StringMatching(`[{\[a-z][^\x00]*`).Draw(t, "text")
		for form, b := range saved(text) {
			if got, err := UTF8(b); err != nil || string(got) != text {
				t.Fatalf("%s: %q, %v", form, got, err)
			}
		}
		got, err := UTF8(rapid.SliceOf(rapid.Byte()).Draw(t, "bytes"))
		if err == nil && !utf8.Valid(got) {
			t.Fatalf("%q is no UTF-8", got)
		}
	})
}

func TestIsJSON(t *testing.T) {
	for form, b := range saved(" \r\n\t{}") {
		if !IsJSON(b) {
			t.Errorf("%s: no JSON", form)
		}
	}
	for _, b := range []string{"", "\xef\xbb\xbf", "rpp-wprn{", "a = 1", "\x00\x00"} {
		if IsJSON([]byte(b)) {
			t.Errorf("%q is JSON", b)
		}
	}
}

func TestQuote(t *testing.T) {
	for in, want := range map[string]string{
		"":                              `""`,
		"\x1b[31mRED\x1b]0;title\a":     `"\x1b[31mRED\x1b]0;title\a"`,
		"a\u202eb\n":                    `"a\u202eb\n"`,
		strings.Repeat("é", MaxQuote):   `"` + strings.Repeat("é", MaxQuote) + `"`,
		strings.Repeat("é", MaxQuote+1): `"` + strings.Repeat("é", MaxQuote) + `"...`,
	} {
		if got := Quote(in); got != want {
			t.Errorf("Quote(%q) = %s, want %s", in, got, want)
		}
	}
	if got := Number(strings.Repeat("9", 3e6)); got != strings.Repeat("9", MaxQuote)+"..." {
		t.Errorf("Number: %d bytes", len(got))
	}
	if got := Cut("line\x1b[0m é"); got != "line?[0m é" {
		t.Errorf("Cut: %q", got)
	}
	if got := Cut(strings.Repeat("é", 1e6)); len(got) > MaxMessage+4 || !utf8.ValidString(got) {
		t.Errorf("Cut: %d bytes", len(got))
	}
}

func TestScreen(t *testing.T) {
	for in, want := range map[string]string{
		"a\tb\nc é":          "a\tb\nc é",
		"\x1b[31mRED\r\a":    "?[31mRED??",
		"12345678901234é":    "12345678901234...",
		"a\u202eb\u00a0c":    "a?b c",
		"a\u200bb\x7f\u0085": "a?b??",
	} {
		if got := Screen(in, 15); got != want {
			t.Errorf("Screen(%q) = %q, want %q", in, got, want)
		}
	}
}
