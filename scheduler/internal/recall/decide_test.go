package recall

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"
)

// The jobs of the tests. The groups belong to jobs of the ordinary class.
var (
	ofA       = Job{Tenant: "a", Class: 3}
	ofB       = Job{Tenant: "b", Class: 3}
	stranger  = Job{Tenant: "c", Class: 3}
	consensus = Job{Tenant: "c", Class: 0}
)

// twoGroups has a group of tenant a with the helpers 0 to 2, and a group of tenant b with the helpers 3 and 4. A higher
// index has joined later. Each member holds the whole proof. A lost helper costs 1 s of catch-up and 9 s of slowdown.
func twoGroups() State {
	s := State{
		Groups: []Group{
			{Job: ofA, Weight: 1, Members: 4, Blocks: 8, Capacity: 32},
			{Job: ofB, Weight: 1, Members: 3, Blocks: 8, Capacity: 24},
		},
		Loss: func(helpers []int) Loss {
			n := time.Duration(len(helpers))
			return Loss{CatchUp: n * time.Second, Slowdown: n * 9 * time.Second}
		},
	}
	for i, group := range []int{0, 0, 0, 1, 1} {
		s.Helpers = append(s.Helpers, Helper{Group: group, Capacity: 8, JoinedAt: time.Unix(int64(i), 0)})
	}
	return s
}

var all, groupA = []int{0, 1, 2, 3, 4}, []int{0, 1, 2}

func wants(r Reason, j Job, devices int, candidates []int) Claim {
	return Claim{Reason: r, Job: j, Candidates: candidates, Devices: devices, TenantDevicesLeft: 100}
}

// gains returns a claim that saves seconds[n-1] with the first n helpers that it is offered.
func gains(r Reason, j Job, candidates []int, seconds ...time.Duration) Claim {
	return Claim{Reason: r, Job: j, Candidates: candidates, Uses: func(offered []int) (uses []Use) {
		for i := range min(len(offered), len(seconds)) {
			uses = append(uses, Use{Helpers: offered[:i+1], Gain: seconds[i] * time.Second})
		}
		return uses
	}}
}

func with(c Claim, change func(*Claim)) Claim {
	change(&c)
	return c
}

// tight gives each member of a's group the memory for 2 of the 8 blocks.
func tight(s *State) {
	s.Groups[0].Capacity = 8
	for _, h := range groupA {
		s.Helpers[h].Capacity = 2
	}
}

func oversized(s *State) {
	tight(s)
	s.Groups[0].Oversized = true
}

func oneLeaving(s *State) {
	s.Helpers[4] = Helper{Leaving: true}
	s.Groups[1].Members, s.Groups[1].Capacity = 2, 16
}

func nearlyDone(s *State) { s.Helpers[2].NearlyDone = true }

func TestDecide(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*State)
		claims []Claim
		want   []Recall
	}{
		"the largest group loses its latest helper": {
			claims: []Claim{wants(Waiting, stranger, 1, all)}, want: []Recall{{0, []int{2}}},
		},
		"the loss is spread over the groups": {
			claims: []Claim{wants(Waiting, stranger, 3, all)}, want: []Recall{{0, []int{2, 4, 1}}},
		},
		"a group's size counts for its weight": {
			change: func(s *State) { s.Groups[0].Weight = 2 },
			claims: []Claim{wants(Waiting, stranger, 1, all)}, want: []Recall{{0, []int{4}}},
		},
		"the helper with the least work to repeat goes first": {
			change: func(s *State) { s.Loss = func(h []int) Loss { return Loss{CatchUp: time.Duration(h[0])} } },
			claims: []Claim{wants(Waiting, stranger, 1, all)}, want: []Recall{{0, []int{0}}},
		},
		"an earlier reason wins a helper": {
			claims: []Claim{wants(Hedge, stranger, 1, []int{1}), wants(Waiting, stranger, 1, []int{1}), wants(Gather, stranger, 1, []int{1})},
			want:   []Recall{{2, []int{1}}},
		},
		"equal reasons keep their order": {
			claims: []Claim{wants(Waiting, stranger, 1, []int{1}), wants(Waiting, ofB, 1, []int{1})}, want: []Recall{{0, []int{1}}},
		},
		"a leaving helper serves one claim": {
			change: oneLeaving,
			claims: []Claim{wants(Waiting, stranger, 1, all), wants(Hedge, stranger, 1, all)}, want: []Recall{{1, []int{2}}},
		},
		"a share waits for a leaving helper": {
			change: oneLeaving, claims: []Claim{gains(Share, ofB, groupA, 100)},
		},
		"one share is served at a time": {
			claims: []Claim{gains(Share, ofB, groupA, 100), gains(Share, stranger, groupA, 100)}, want: []Recall{{0, []int{2}}},
		},
		"a new job does not wait for a leaving helper": {
			change: oneLeaving, claims: []Claim{gains(Recruit, ofB, groupA, 100)}, want: []Recall{{0, []int{2}}},
		},
		"a group is overloaded at most twice, by all claims together": {
			change: tight,
			claims: []Claim{wants(Waiting, stranger, 1, groupA), wants(Waiting, ofB, 3, groupA)}, want: []Recall{{0, []int{2}}, {1, []int{1}}},
		},
		"no group is overloaded for a mere gain": {
			change: tight,
			claims: []Claim{gains(Recruit, ofB, groupA, 100), gains(SmallDevices, ofB, groupA, 100), gains(Share, ofB, groupA, 100)},
		},
		"an oversized job is overloaded only for a waiting consensus job": {
			change: oversized,
			claims: []Claim{wants(Gather, consensus, 1, groupA), wants(Waiting, stranger, 1, groupA), wants(Waiting, consensus, 1, groupA)},
			want:   []Recall{{2, []int{2}}},
		},
		"a helper that is nearly done yields only to a more urgent job": {
			change: nearlyDone,
			claims: []Claim{wants(Waiting, stranger, 1, []int{2}), wants(Waiting, consensus, 1, []int{2})}, want: []Recall{{1, []int{2}}},
		},
		"a tenant at its limit replaces only its own helpers": {
			claims: []Claim{with(wants(Waiting, ofB, 5, all), func(c *Claim) { c.TenantDevicesLeft = 1 })}, want: []Recall{{0, []int{2, 4, 3}}},
		},
		"too few helpers are useless for a tenant's limit": {
			change: tight, claims: []Claim{with(wants(TenantLimit, ofA, 3, groupA), func(c *Claim) { c.AllOrNone = true })},
		},
		"a group keeps its quota": {
			claims: []Claim{with(gains(Share, stranger, all, 10, 20, 30), func(c *Claim) { c.Quotas = []int{3, 3} })},
			want:   []Recall{{0, []int{2}}},
		},
		"the best net gain wins": {
			claims: []Claim{gains(Recruit, ofA, groupA, 35, 50, 55)}, want: []Recall{{0, []int{2, 1}}},
		},
		"the slowdown of the own tenant counts": {
			claims: []Claim{gains(Recruit, ofA, groupA, 5)},
		},
		"the slowdown of another tenant does not count": {
			claims: []Claim{gains(Recruit, ofA, all, 5)}, want: []Recall{{0, []int{4}}},
		},
		"a waiting job on small devices need not pay": {
			claims: []Claim{gains(SmallDevices, ofA, groupA, 5)}, want: []Recall{{0, []int{2}}},
		},
		"a use without a gain is refused": {
			claims: []Claim{gains(SmallDevices, ofA, groupA, -5)},
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := twoGroups()
			if c.change != nil {
				c.change(&s)
			}
			groups, helpers, candidates := slices.Clone(s.Groups), slices.Clone(s.Helpers), slices.Clone(c.claims[0].Candidates)
			if got := Decide(s, c.claims); !reflect.DeepEqual(got, c.want) {
				t.Errorf("the recalls are %v, want %v", got, c.want)
			}
			if !slices.Equal(s.Groups, groups) || !slices.Equal(s.Helpers, helpers) || !slices.Equal(c.claims[0].Candidates, candidates) {
				t.Error("Decide has changed its arguments")
			}
		})
	}
}

func TestClaimThatIsStatedAgainRecallsNobody(t *testing.T) {
	for _, c := range []Claim{wants(Waiting, stranger, 3, all), wants(Hedge, stranger, 1, all), gains(SmallDevices, ofB, all, 1, 2), gains(Share, ofB, groupA, 100)} {
		s := twoGroups()
		for _, h := range Decide(s, []Claim{c})[0].Helpers {
			s.Helpers[h].Leaving = true
		}
		if again := Decide(s, []Claim{c}); again != nil {
			t.Errorf("%v: the second step recalls %v", c.Reason, again)
		}
	}
}

// Each prediction plans a group, and a claim that does not pay is stated again twice a second.
func TestPredictionsOfAClaimGrowWithTheGroupsAndNotTheHelpers(t *testing.T) {
	const groups, members = 50, 16
	predictions := 0
	s := State{Loss: func(lost []int) Loss {
		predictions++
		return Loss{CatchUp: time.Duration(len(lost)) * time.Second}
	}}
	var candidates []int
	for g := range groups {
		s.Groups = append(s.Groups, Group{Weight: 1, Members: members})
		for range members - 1 {
			candidates = append(candidates, len(s.Helpers))
			s.Helpers = append(s.Helpers, Helper{Group: g})
		}
	}
	Decide(s, []Claim{{Reason: Share, Candidates: candidates, Uses: func([]int) []Use { return nil }}})
	if predictions > 5*groups {
		t.Errorf("%d predictions for %d groups", predictions, groups)
	}
}

func TestClaimsShareTheirPredictions(t *testing.T) {
	s, asked := twoGroups(), map[string]int{}
	predict := s.Loss
	s.Loss = func(helpers []int) Loss {
		asked[fmt.Sprint(helpers)]++
		return predict(helpers)
	}
	gainsNothing := func(offered []int) []Use { return []Use{{Helpers: offered}} }
	claim := Claim{Reason: Share, Job: stranger, Candidates: []int{0, 1, 2, 3, 4}, Uses: gainsNothing}
	if recalls := Decide(s, []Claim{claim, claim, claim}); len(recalls) != 0 || len(asked) == 0 {
		t.Fatalf("got the recalls %v after %d predictions", recalls, len(asked))
	}
	for helpers, times := range asked {
		if times > 1 {
			t.Errorf("the loss of %s was predicted %d times", helpers, times)
		}
	}
}
