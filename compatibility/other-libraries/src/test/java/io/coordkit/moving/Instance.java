package io.coordkit.moving;

/** An instance of one version of an application. */
interface Instance {
    /** Runs the work under the locks of this version. */
    void run(Runnable work) throws Exception;
}
