package leaderstate

import "rpp-node/scheduler"

// Refusal is the error that any new job of a class would get now, or nil if one could be accepted.
func (v *View) Refusal(class scheduler.Class) error {
	for _, c := range v.Classes {
		if c.Class == class {
			return refusal(c.Admission)
		}
	}
	return nil
}
