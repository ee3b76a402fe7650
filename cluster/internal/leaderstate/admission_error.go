package leaderstate

import "rpp-node/scheduler"

// AdmissionError is the error that any new job of a class would get now, or nil if one could be accepted.
func (v *View) AdmissionError(class scheduler.Class) error {
	for _, c := range v.Classes {
		if c.Class == class {
			return admissionError(c.Admission)
		}
	}
	return nil
}
