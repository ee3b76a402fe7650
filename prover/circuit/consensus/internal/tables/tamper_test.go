package tables_test

import (
	"fmt"
	"testing"

	"rpp-node/prover/chain/signature"
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/chain/vrf"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/consensus/internal/scene"
	"rpp-node/prover/circuit/consensus/internal/tables"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/witness"
	"rpp-node/prover/platform/testenv"
)

// The free cells of vote are exactly those that Free lists, and P2 has none. The packages of the
// other shared tables test their own free cells.
func TestEveryCell(t *testing.T) {
	size := tables.ConsensusSize{Validators: 8, Witnesses: 8, Reputation: 4}
	circuit := tables.Circuit("tampered", size)
	for _, c := range []struct{ validators, votes, witnesses, reputation int }{{1, 1, 0, 0}, {6, 5, 3, 4}, {8, 8, 8, 1}} {
		t.Run(fmt.Sprintf("%d of %d voted", c.votes, c.validators), func(t *testing.T) {
			if c.validators != 6 {
				testenv.FullOnly(t, "empty and full lists are left to the long tests")
			}
			t.Parallel()
			stream := witness.NewStream("tables", "", c.validators, 1)
			in := &tables.Input{Vote: validator.Vote{Chain: 1, Block: stream.Digest(), Height: 1 << 40, Slot: 5}, Randomness: stream.Digest()}
			for i := range c.validators {
				v, err := scene.NewVoter(stream, 0xffff_ffff, signature.Window{First: int(in.Vote.Leaf()), Count: 1}, vrf.Window{First: 5, Count: 1})
				if err != nil {
					t.Fatal(err)
				}
				in.Set = append(in.Set, tables.Member{Record: v.Record})
				if i >= c.validators-c.votes {
					if in.Set[i].Ballot, err = v.Cast(&in.Vote, in.Randomness); err != nil {
						t.Fatal(err)
					}
				}
			}
			for range c.witnesses {
				in.Witnesses = append(in.Witnesses, stream.Digest())
			}
			for range c.reputation {
				in.Reputation = append(in.Reputation, stream.Digest())
			}
			assignment := tables.Fill(size, in)
			assignment.Bind()
			traces, publics, err := assignment.Render(gadget.Tracer{})
			if err != nil {
				t.Fatal(err)
			}
			circuittest.CheckFree(t, circuit, traces, publics, map[int]func(row, column int) bool{
				tables.TableVote: assignment.Free, tables.TableP2: nil,
			})
		})
	}
}
