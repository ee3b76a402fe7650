// Package memorytable reads the manual's table of a voter's memory, so that the tests of each package can compare their row
// with their own limits and measurements. Only tests import it. It keeps no state and starts no goroutines.
package memorytable
