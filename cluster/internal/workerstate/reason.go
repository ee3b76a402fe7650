package workerstate

import (
	"strings"
	"unicode"
)

// sanitizeReason makes a reason of what a device's process, or an error, has said: one line that can
// be printed, bounded. A leader ends the session of a worker that reports anything else,
// and would never learn of the attempt.
func sanitizeReason(text string) string {
	text = strings.Join(strings.FieldsFunc(strings.ToValidUTF8(text, " "), func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }), " ")
	if len(text) > MaxReasonBytes {
		text = strings.ToValidUTF8(text[:MaxReasonBytes], "")
	}
	return text
}
