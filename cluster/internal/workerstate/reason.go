package workerstate

import (
	"strings"
	"unicode"
)

// sanitizeReason turns an error text or a process's output into one printable line of at most MaxReasonBytes, for a
// report. The leader ends the session of a worker that reports invalid UTF-8 or a very long reason, and would then
// never learn the result of the attempt.
func sanitizeReason(text string) string {
	text = strings.Join(strings.FieldsFunc(strings.ToValidUTF8(text, " "), func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }), " ")
	if len(text) > MaxReasonBytes {
		text = strings.ToValidUTF8(text[:MaxReasonBytes], "")
	}
	return text
}
