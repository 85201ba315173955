package io.holdfast.node.schema;

/** Which subjects the caller of a request may read. */
interface SchemaRights {
    boolean mayRead(String subject);

    /** Refuses unless the caller may read a subject that the request names. */
    void checkNamed(String subject);

    /** The same for a subject that the request reaches otherwise. The refusal does not reveal its name. */
    void checkFound(String subject);
}
