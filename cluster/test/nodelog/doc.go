// Package nodelog prints the logs of the processes that a failed test has started. Only tests import it.
package nodelog
