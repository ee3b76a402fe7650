package custom

import (
	"rpp-node/prover/definition"
	"rpp-node/prover/usercircuit/lint"
)

func (c circuit) Findings(k Knowledge) lint.Report {
	o := lint.Options{Author: k.Author, Periodic: definition.FixedPeriodic(c.s.Circuit), Preprocessed: k.Values, LogHeights: k.LogHeights, Hiding: c.s.Hides(), ExtensionDegree: c.s.Ext.D}
	if own, given := k.Statement.(*statement); given {
		o.Periodic = own.st.Periodic
	}
	return lint.Check(c.s.Circuit, o)
}
