package driver

import (
	"slices"

	"rpp-node/prover/capability"
	"rpp-node/prover/definition"
	"rpp-node/prover/stark/footprint"
	"rpp-node/prover/system"
)

// A plan is one way to make a proof: a Mode, a kind of proving key, and the predicted memory (footprint) of the two.
// The kinds of key differ in how much of the extended preprocessed columns they store (see KeyKind). Frugal mode saves
// memory by recomputing the extended rows of the proof itself.

// Plans lists the ways to make the proof, the preferred way first. Local provers, a worker's devices and the
// leader's predictions all choose from this list, so a rule about modes or keys belongs in this file.
//
// The list has, in this order:
//   - a split among several processes, if want.Split is set;
//   - a proof on a GPU, if want.GPU is set and a GPU supports the circuit and the key;
//   - the plans for this CPU alone, each of which needs less memory than the previous such plan.
//
// If want is frugal (see Mode) and not split, the list has only the frugal plan that needs the least memory.
func (s Dimensions) Plans(want Mode) ProvingPlans {
	keys := s.keyPlans()
	var plans ProvingPlans
	var notice string
	if want.GPU {
		if err := capability.GPU.Check(capability.Needs(s.Sys)); err != nil {
			want.GPU = false
			notice = CPUFallbackNotice(err.Error())
		}
	}
	if want.Split {
		plans = append(plans, s.plan(want, keys[0]))
	}
	if want.GPU && keys[0].Kind().Traits().ReadsAllRows {
		plans = append(plans, s.plan(Mode{GPU: true}, keys[0]))
	}
	alone := s.cpuPlans(keys)
	frugal := slices.DeleteFunc(slices.Clone(alone), func(p ProvingPlan) bool { return !p.Frugal })
	if want.Frugal && !want.Split && len(frugal) > 0 {
		plans = ProvingPlans{dropDominated(frugal).Smallest()}
	} else {
		plans = append(plans, dropDominated(alone)...)
	}
	for i := range plans {
		plans[i].Notice = notice
	}
	return plans
}

// cpuPlans lists every mode with every key, the fastest first. Frugal mode slows a proof down more than any kind of key
// does, so the mode is the outer loop.
func (s Dimensions) cpuPlans(keys []KeyPlan) (plans ProvingPlans) {
	for _, m := range CPUModes() {
		for _, k := range keys {
			plans = append(plans, s.plan(m, k))
		}
	}
	return plans
}

// dropDominated omits each plan that is slower than another plan without needing less memory.
// all must be sorted with the fastest plan first.
func dropDominated(all ProvingPlans) ProvingPlans {
	plans := ProvingPlans{all[0]}
	for _, p := range all[1:] {
		if p.Footprint.Peak < plans.Smallest().Footprint.Peak {
			plans = append(plans, p)
		}
	}
	return plans
}

// keyPlans lists the keys that s.Keys permits, the fastest first. It is never empty.
func (s Dimensions) keyPlans() (keys []KeyPlan) {
	for kind := KeyOrdinary; kind&AnyKey != 0; kind <<= 1 {
		if s.Keys&kind == 0 {
			continue
		}
		// PlanKey returns an ordinary key instead of a kind that would save no memory.
		if k := PlanKey(s.Sys, kind); k.Kind() == kind {
			keys = append(keys, k)
		}
	}
	if keys == nil {
		return []KeyPlan{{Sys: s.Sys}} // an ordinary key
	}
	return keys
}

// plan predicts the memory of a mode with a key.
func (s Dimensions) plan(m Mode, key KeyPlan) ProvingPlan {
	s.Keys = key.Kind()
	k := key.Memory(s.Workers)
	// The footprint needs no correction if the caller has counted the key's values and its making in s.OtherBytes
	// (CountsValues), or if there are no preprocessed columns.
	if s.CountsValues || !s.Sys.HasPreprocessed() {
		return ProvingPlan{Mode: m, Key: s.Keys, Footprint: s.Footprint(m), KeyMemory: k}
	}
	// Package footprint models the key only in part. Footprint adds the difference, which it reads from this copy of
	// s. k.InFootprint, the bytes of the footprint that stand for the key, changes by the same amount.
	s.extraKeyBytes = k.BeyondFootprint(s.Keys)
	k.InFootprint += s.extraKeyBytes
	f := s.Footprint(m)
	// The process loads the values, builds the key and then proves, so its peak is the largest of these three phases.
	loading := footprint.LoadedBytes + definition.ValuesBytes(s.Sys)
	building := footprint.ProcessBytes + k.Bytes() + k.Building
	f.Peak = max(f.Peak, s.OtherBytes+max(loading, building))
	return ProvingPlan{Mode: m, Key: s.Keys, Footprint: f, KeyMemory: k}
}

// DeviceValuesBytes is the memory of the preprocessed values that a worker's device has in addition to the
// predicted memory of a proof.
func DeviceValuesBytes(s *system.System, kind KeyKind) int64 {
	return kind.Traits().ValuesCopies * definition.ValuesBytes(s)
}

// DeviceKeyBytes predicts the memory that a worker's device holds for a key, and the most that it needs while it makes
// the key. making omits the scratch memory if package footprint models this kind of key (the flag
// KeyTraits.InFootprint), because the footprint of a proof then covers it.
func DeviceKeyBytes(s *system.System, kind KeyKind, workers int) (held, making int64) {
	m := PlanKey(s, kind).Memory(workers)
	held = m.Heap + m.Tree
	making = held
	if kind.Traits().ValuesCopies > 0 {
		making += definition.ValuesBytes(s)
	}
	if !kind.Traits().InFootprint {
		making += m.Building
	}
	return held, making
}
