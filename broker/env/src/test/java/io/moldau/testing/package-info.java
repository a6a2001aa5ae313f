/// Support for the tests of this module and of `chaos-tests`: tiers and prerequisites.
package io.moldau.testing;
