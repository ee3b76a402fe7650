// Package capacitypage puts the answers of package capacity into words, tables and plots, once for
// terminals and for HTML.
//
// Pure functions, no goroutines. What always holds: the HTML is one file without script or link, in
// which names are text; every number of a plot stands in a table as well.
package capacitypage
