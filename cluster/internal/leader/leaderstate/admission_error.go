package leaderstate

import "rpp-node/scheduler"

// AdmissionError returns the error with which the scheduler would refuse any new job of a priority class at the time of
// the view, which is a snapshot of the leader's scheduler. It returns nil if such a job could be accepted, or if the
// view does not list the class.
func (v *View) AdmissionError(class scheduler.Class) error {
	for _, c := range v.Classes {
		if c.Class == class {
			return admissionError(c.Admission)
		}
	}
	return nil
}
