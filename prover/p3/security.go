package p3

import (
	"errors"
	"fmt"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/key"
	"rpp-node/prover/system"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit/registered"
)

// checkSecurity refuses the usual system if Prove would refuse all its statements for a weakness or for too few bits.
func (c *compiled) checkSecurity(usual *system.System) error {
	if err := key.Weaknesses(usual, nil, (weakness.Leaks|weakness.Unsound)&^usual.Accepted).Refusal(); err != nil {
		return fmt.Errorf("%w: %w", air.ErrCircuit, err)
	}
	var refusal error
	for logHeight := system.MaxLogRows(usual.Ext.Base); logHeight >= 0; logHeight-- {
		heights := heightsNear(usual, logHeight)
		s := *usual
		s.FRI = c.config.params(slices.Max(heights))
		err := s.CheckProvable(heights)
		if err != nil && !errors.As(err, new(*weakness.Error)) {
			continue
		}
		if err == nil {
			err = key.Weaknesses(&s, &Statement{LogHeights: heights}, weakness.Unsound&^s.Accepted).Refusal()
		}
		if err == nil {
			err = withRepair(key.CheckFloor(&s, heights, c.config.floor()), &s, heights)
		}
		if err == nil {
			return nil
		}
		// The remedy for a common height helps more than that for an extreme one.
		if refusal == nil || logHeight >= commonLogHeight {
			refusal = err
		}
	}
	return refusal
}

// claim checks that the proofs of a statement are as secure as the configuration demands.
func (c *compiled) claim(s *system.System, st *Statement) (*registered.Claim, error) {
	claim, err := registered.NewClaim(s, st, c.config.floor())
	return claim, withRepair(err, s, st.LogHeights)
}

// withRepair gives a refusal for too few bits a remedy that a Config can apply. That remedy has all of FRI's
// parameters, because the defaults of the others end once the queries are set.
func withRepair(err error, s *system.System, logHeights []int) error {
	if below, ok := errors.AsType[*soundness.BelowFloorError](key.WithRepair(err, s, logHeights, key.OnlyFRI)); ok {
		below.Remedy += fmt.Sprintf("; start from the Config.FRI %+v", s.FRI)
	}
	return err
}

const commonLogHeight = 16

// heightsNear gives one height to all tables whose preprocessed columns do not fix their height.
func heightsNear(s *system.System, logHeight int) []int {
	heights := slices.Repeat([]int{logHeight}, len(s.Circuit.Tables))
	for i := range heights {
		if t := &s.Circuit.Tables[i]; t.PrepWidth > 0 {
			heights[i] = ntt.Log(t.PrepHeight())
		}
	}
	return heights
}
