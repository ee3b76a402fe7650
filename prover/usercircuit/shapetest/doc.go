// Package shapetest builds users' circuits of any shape and scheme, with valid traces, for tests and measurements.
package shapetest
