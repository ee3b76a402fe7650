// Package plantest has the random shapes and memory limits on which the tests compare the plans of all entry points.
package plantest
