package jobspec

import (
	"regexp"
	"strconv"
	"sync"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
)

// These are the forms in which log version 5 stores a violation, as part of the job's reason.
const storedName, storedNumber = `("(?:[^"\\]|\\.)*")`, `(\d{1,9})`

var (
	storedConstraint = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`table ` + storedName + `: constraint ` + storedNumber + ` does not vanish on row ` + storedNumber)
	})
	storedBus = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`bus ` + storedName + ` is not balanced: the message of table ` + storedName + `, row ` + storedNumber + `,`)
	})
)

// ViolationOf returns the place at which a job's traces break its circuit, or nil. It decodes the stored
// reason if the job lacks the field, as a job that has failed before log version 6 does.
func ViolationOf(job *rppv1.Job) *rppv1.Violation {
	if job.Violation != nil || fault.Code(job.Code) != fault.CodeInvalidWitness {
		return job.Violation
	}
	name := func(s string) string {
		plain, _ := strconv.Unquote(s) // a damaged name is the empty name
		return plain
	}
	number := func(s string) uint32 {
		n, _ := strconv.Atoi(s) // the pattern allows only small numbers
		return uint32(n)
	}
	if m := storedConstraint().FindStringSubmatch(job.Reason); m != nil {
		return &rppv1.Violation{Table: name(m[1]), Constraint: number(m[2]), Row: number(m[3])}
	}
	if m := storedBus().FindStringSubmatch(job.Reason); m != nil {
		return &rppv1.Violation{Unbalanced: true, Bus: name(m[1]), Table: name(m[2]), Row: number(m[3])}
	}
	return nil
}
