package jobs

import (
	"bytes"
	"context"
	"fmt"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/usercircuit/custom"
)

// publicValues reads the statement of a registered circuit's released job, which only its proof file has.
func (js *Service) publicValues(ctx context.Context, job *fsm.Job, s *rppv1.Spec) ([]*rppv1.NamedValue, error) {
	b, err := js.releasedFile(ctx, job)
	if err != nil {
		return nil, err
	}
	file, err := container.Decode(b)
	if err != nil {
		return nil, fault.New(fault.CodeCorrupt, "the proof of job %s: %w", job.ID, err)
	}
	done, err := js.CircuitSlots.Acquire(ctx, job.Owner()) // The circuit may have to be decoded.
	if err != nil {
		return nil, err
	}
	defer done()
	sys, err := js.Circuits.System(ctx, fsm.Digest(s.KeyFingerprint))
	if err != nil {
		return nil, err
	}
	statement, err := sys.ReadStatement(bytes.NewReader(file.Statement), int64(len(file.Statement)))
	if err != nil {
		return nil, jobspec.CircuitError(err)
	}
	values := statement.Values()
	if values.Publics64 != nil {
		return namedValues(sys.Tables(), values.Publics64), nil
	}
	return namedValues(sys.Tables(), values.Publics), nil
}

// namedValues has an entry for each table that has public values.
func namedValues[T uint32 | string](tables []custom.Table, publics [][]T) (list []*rppv1.NamedValue) {
	for i, values := range publics {
		if len(values) == 0 {
			continue
		}
		text := strings.Trim(fmt.Sprint(values[:min(len(values), publicValuesMax)]), "[]")
		if more := len(values) - publicValuesMax; more > 0 {
			text += fmt.Sprintf(" and %d more", more)
		}
		list = append(list, &rppv1.NamedValue{Name: fmt.Sprintf("table %d %.64q", i, tables[i].Name), Value: text})
	}
	return list
}
