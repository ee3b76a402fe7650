package plaintext

import "bytes"

// FenceAdvice says what is wrong with a line that FenceLine has found.
const FenceAdvice = "found a Markdown code fence; remove the fence lines, and any text outside them"

// FenceLine returns the number of the first line that begins with a Markdown code fence, or 0. A text that
// was copied from a chat or a web page often has one. Readers look for it after a syntax error.
func FenceLine(text []byte) int {
	number := 0
	for line := range bytes.Lines(text) {
		if number++; bytes.HasPrefix(line, []byte("```")) || bytes.HasPrefix(line, []byte("~~~")) {
			return number
		}
	}
	return 0
}

// IsBlank reports whether a file is empty, apart from white space and a byte-order mark.
func IsBlank(b []byte) bool {
	if len(bytes.TrimLeft(b, " \t\r\n\x00"+mark8+mark16LE)) > 0 { // Most files end here, without being decoded.
		return false
	}
	text, err := UTF8(b)
	return err == nil && len(bytes.TrimSpace(text)) == 0
}
