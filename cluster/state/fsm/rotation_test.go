package fsm

import (
	"testing"

	"rpp-node/cluster/fault"
)

func votingKeys(key string, root byte, epoch uint64) RegisterValidator {
	return RegisterValidator{ID: ValidatorID{1}, PublicKey: []byte(key), VRFRoot: d(root), Epoch: epoch}
}

// rotateVotingKeys performs a rotation and returns the number of commands that it took.
func rotateVotingKeys(t *testing.T, l *lab, r Rotation) (steps int, err *fault.Error) {
	t.Helper()
	if err := r.Validate(l.s); err != nil {
		return 0, err
	}
	for c := r.NextStep(l.s); c != nil; c = r.NextStep(l.s) {
		l.must(t, c)
		steps++
	}
	return steps, nil
}

func TestVotingKeyIsRegisteredOnce(t *testing.T) {
	for _, version := range []uint32{3, CommandVersion} {
		l := labOf(version)
		first := Rotation{Keys: votingKeys("a", 30, 5)}
		emergency := Rotation{Keys: votingKeys("c", 32, 7), RevokeReason: "stolen", NewlyGenerated: true}
		for _, c := range []struct {
			name     string
			rotation Rotation
			steps    int
			refused  bool
		}{
			{"the first keys", first, 1, false},
			{"the same call again", first, 0, false},
			{"the same signing key", Rotation{Keys: votingKeys("a", 31, 6)}, 0, true},
			{"the same VRF root", Rotation{Keys: votingKeys("b", 30, 6)}, 0, true},
			{"revoking with the keys to revoke", Rotation{Keys: first.Keys, RevokeReason: "stolen"}, 0, true},
			{"the second keys", Rotation{Keys: votingKeys("b", 31, 6)}, 1, false},
			{"revoking both", emergency, 3, false},
			{"a retry of that", emergency, 0, false},
			{"revoked keys", first, 0, true},
		} {
			if steps, err := rotateVotingKeys(t, l, c.rotation); steps != c.steps || (err != nil) != c.refused {
				t.Errorf("version %d, %s: %d commands, error %v", version, c.name, steps, err)
			}
		}
		if version >= 4 {
			again := votingKeys("c", 40, 8)
			l.refuses(t, &again, fault.CodeField)
		}
	}
}
