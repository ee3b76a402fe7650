// Package incidents implements IncidentService and the quarantine list. Operators use it to freeze
// a family, to have released proofs verified again, and to block witnesses, specs, devices and
// nodes.
package incidents
