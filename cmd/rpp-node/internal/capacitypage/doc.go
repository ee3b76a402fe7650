// Package capacitypage presents the results of package capacity as text, tables and plots. The
// terminal output and the HTML page are built from the same content.
//
// Its functions are pure and start no goroutines. The HTML is a single file without scripts or
// links, in which names are escaped. Every number in a plot also appears in a table.
package capacitypage
