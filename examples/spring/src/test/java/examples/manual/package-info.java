/** The beans that the manual shows. Each is a top-level class, so it has the same name as in a reader's application. */
package examples.manual;
