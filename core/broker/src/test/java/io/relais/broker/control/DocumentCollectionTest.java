package io.relais.broker.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class DocumentCollectionTest {
  @Test
  void the_oldest_documents_over_the_count_or_byte_limit_are_evicted_but_never_the_newest() {
    var documents = new TreeMap<String, String>();
    for (String id : new String[] {"1", "2", "3", "4"}) {
      documents.put(id, "x".repeat(1_000));
    }

    assertThat(DocumentCollection.oldest(documents, 4, 1 << 20)).isEmpty();
    assertThat(DocumentCollection.oldest(documents, 3, 1 << 20)).containsExactly("1");
    assertThat(DocumentCollection.oldest(documents, 4, 2_500)).containsExactly("1", "2");
    assertThat(DocumentCollection.oldest(documents, 4, 10)).containsExactly("1", "2", "3");
  }
}
