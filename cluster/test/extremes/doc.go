// Package extremes generates seeded definitions and statements that reach the limits of a cluster, for tests of the
// cost of admission.
//
// It writes the bytes of the files itself, as a hostile tenant would, so it covers both widths of fields. Each number is
// at its limit, near its minimum, or in between with equal probability. The circuits mean nothing, and have no traces.
package extremes
