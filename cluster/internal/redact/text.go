package redact

import (
	"encoding/hex"
	"regexp"
	"slices"
	"strings"
	"sync"
)

const (
	// otherJob stands in a text for the job in the field other_job. It equals scheduler.OtherJob.
	otherJob = "another job"

	idBytes      = 32
	shortIDBytes = 6
)

// Reader is the user for whom an answer is filtered. The zero value is a tenant that owns nothing.
type Reader struct {
	// All is set for a user who may see every tenant's jobs.
	All bool
	// Owns reports whether the reader's tenant has a job, a circuit or an aggregation with this ID. It may be nil.
	Owns func(id [idBytes]byte) bool
}

func (r Reader) maySee(id []byte) bool {
	return r.All || r.Owns != nil && len(id) == idBytes && r.Owns([idBytes]byte(id))
}

// reference matches a whole or shortened ID with the noun before it. The noun is required, because the name of a
// node or the UUID of a GPU can also consist of hexadecimal digits.
var reference = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`\b(job|circuit|aggregation|spec) ([0-9a-f]{8,64})\b`)
})

// Text removes the IDs that the reader may not see from a text that is not part of a message.
func (r Reader) Text(text string) string { return r.text(text, nil) }

// text removes the IDs that the reader may not see. shown has the IDs that the answer's typed fields give the reader.
func (r Reader) text(text string, shown [][]byte) string {
	if r.All {
		return text
	}
	return reference().ReplaceAllStringFunc(text, func(match string) string {
		noun, digits, _ := strings.Cut(match, " ")
		id, _ := hex.DecodeString(digits[:len(digits)/2*2]) // The pattern admits only hexadecimal digits.
		abbreviates := func(whole []byte) bool { return slices.Equal(whole[:len(id)], id) }
		if r.maySee(id) || slices.ContainsFunc(shown, abbreviates) {
			return match
		}
		return "another " + noun
	})
}

// nameOtherJob returns a text and its field other_job as the reader gets them.
func (r Reader) nameOtherJob(text string, id []byte) (string, []byte) {
	if len(id) != idBytes || !r.maySee(id) {
		return text, nil
	}
	return strings.Replace(text, otherJob, "job "+hex.EncodeToString(id[:shortIDBytes]), 1), id
}
