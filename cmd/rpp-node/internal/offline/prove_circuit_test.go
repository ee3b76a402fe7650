package offline

import (
	"io"
	"testing"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/prover/decode"
	"rpp-node/prover/definition"
	"rpp-node/prover/driver"
	"rpp-node/prover/shapetest/plantest"
)

func TestProveAndInspectGetTheCommonPlan(t *testing.T) {
	for _, c := range plantest.Cases(t) {
		s, err := decode.Body(definition.EncodeBody(c.Sys))
		if err != nil {
			t.Fatal(err)
		}
		st, err := s.ZeroStatement(c.Statement().LogHeights)
		if err != nil {
			t.Fatal(err)
		}
		var cmd ProveCmd
		cmd.Memory = cli.ByteSize(c.Limit)
		got, refusal := cmd.choosePlan(&cli.Env{Err: io.Discard}, s, st, c.Workers)
		c.Check(t, driver.AnyKey, got, refusal)
		fastest, least := expectedMemory(st, c.Workers)
		if driver.Fits(least, c.Limit) != (refusal == nil) || driver.Fits(fastest, c.Limit) && got.Footprint.Peak != fastest {
			t.Errorf("%+v: 'circuits inspect' says %d to %d bytes, but 'prove' takes %d of %d (%v)", c.Copy, least, fastest, got.Footprint.Peak, c.Limit, refusal)
		}
	}
}
